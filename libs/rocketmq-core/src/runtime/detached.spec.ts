import { AsyncLocalStorage } from 'node:async_hooks';
import { SystemClock } from './clock.js';
import { detached, detaching } from './detached.js';
import { silentLogger } from './logger.js';
import { Loop } from './loop.js';

describe('work that outlives its caller', () => {
  const [tenant, transaction] = [new AsyncLocalStorage<string>(), new AsyncLocalStorage<number>()];
  const stores = () => [tenant.getStore(), transaction.getStore()];
  const inRequest = <T>(task: () => T): T => tenant.run('caller', () => transaction.run(7, task));
  const empty = [undefined, undefined];
  const clock = new SystemClock();

  it('sees no store, also after an await, and the caller keeps its own', async () => {
    const [inside, later, after] = inRequest(() => [detached(stores), detached(() => Promise.resolve().then(stores)), stores()]);
    expect([inside, await later, after]).toEqual([empty, empty, ['caller', 7]]);
  });

  it('does not see the store that an earlier call of the handler has entered', () => {
    const handle = inRequest(() =>
      detaching((name: string) => {
        const found = stores();
        tenant.enterWith(name);
        return found;
      }),
    );
    expect(inRequest(() => [handle('first'), handle('second'), stores()])).toEqual([empty, empty, ['caller', 7]]);
  });

  it.each([
    ['a timer', (callback: () => void) => clock.after(1, callback)],
    ['the next turn', (callback: () => void) => clock.nextTurn(callback)],
  ])('sees no store in %s', async (_, schedule) => {
    expect(await new Promise((resolve) => inRequest(() => schedule(() => resolve(stores()))))).toEqual(empty);
  });

  it('sees no store in a loop that a request kicks', async () => {
    const seen: unknown[] = [];
    const loop = new Loop({ name: 'test', clock, logger: silentLogger, periodMs: 1000, run: () => void seen.push(stores()) });
    loop.start();
    inRequest(() => loop.kick());
    await loop.stop();
    expect(seen).toEqual([empty]);
  });
});
