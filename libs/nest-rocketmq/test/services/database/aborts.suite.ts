// Idempotent calls whose signal fires.
import { once } from 'node:events';
import { eventually } from 'rocketmq-core/internal/testing';
import type { RocketMQContext } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import type { World } from './world.js';

export function abortedCalls(world: World): void {
  const timed = { handlerTimeoutMs: 60_000, retry: { backoff: [1000] } };

  it.each([
    ['has read', true],
    ['has not read', false],
  ])('rolls back a call at its timeout that %s its signal, and repeats it', async (_name, readsSignal) => {
    const service = await world.start();
    const [begun, late] = [signal(), signal()];
    const handler = async (_value: number, context: RocketMQContext) => {
      await service.write(context.getAttempt());
      begun.fire();
      if (context.getAttempt() === 1) await (readsSignal ? once(context.getSignal(), 'abort') : late.fired);
    };
    await service.listen(world.topic, handler, timed);
    await service.template.send(world.topic, 1);
    await begun.fired;
    await world.testing.advance(timed.handlerTimeoutMs);
    await eventually(async () => (await service.effects()).length > 0);
    late.fire();
    expect(await service.effects()).toEqual([2]);
  });

  /** Delivers a message while the application holds all 9 transactions that the pool allows. */
  async function waitingCall() {
    const [delivered, ending] = [signal(), signal()];
    const service = await world.start({ rocketmq: { drainTimeoutMs: 1 } });
    const fillSlots = (work: () => Promise<void>) => Promise.all(Array.from({ length: 9 }, () => service.database.transaction(work)));
    const holders = fillSlots(() => ending.fired);
    const key = () => {
      delivered.fire();
      return 'key';
    };
    const calls: boolean[] = [];
    await service.listen(world.topic, (_value, context) => calls.push(context.getSignal().aborted), { ...timed, idempotent: { key } });
    await service.template.send(world.topic, 1);
    await delivered.fired;
    /** @returns for each call of the handler, whether its signal had fired */
    const admit = async () => {
      ending.fire();
      await holders;
      // All slots are free together only after the waiting call has ended.
      let open = 0;
      await fillSlots(() => {
        open += 1;
        return eventually(() => open === 9);
      });
      return calls;
    };
    return { service, admit };
  }

  it('does not count the wait for a connection towards handlerTimeoutMs', async () => {
    const { service, admit } = await waitingCall();
    await world.testing.advance(timed.handlerTimeoutMs);
    expect(await admit()).toEqual([false]);
    expect(service.warnings.join()).not.toContain('timed out');
  });

  it('does not call a handler whose connection comes after the shutdown', async () => {
    const { service, admit } = await waitingCall();
    await service.app.close();
    expect(await admit()).toEqual([]);
  });
}
