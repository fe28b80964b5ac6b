import { SendFailed } from 'rocketmq-core/client';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { OutboxRelay } from '../../../src/database/outbox/relay-loop.js';
import { SimulatedTable } from './simulated-table.js';

/** A relay that reads two rows at a time. A row named `a1` has the key `a`. */
function relayOf(beforeSend: (name: string) => void) {
  const [clock, sent] = [new FakeClock(), [] as string[]];
  const table = new SimulatedTable(clock);
  const store = table.store(false);
  const send = async ({ message: { body } }: { message: { body: unknown } }) => {
    await Promise.resolve(String(body)).then(beforeSend);
    sent.push(String(body));
  };
  const relay = new OutboxRelay({ store, transport: { send }, clock, logger: { log: () => undefined }, options: { batchSize: 2 } });
  const insert = (id: string) => table.insert({ id, topic: 'orders', orderingKey: id[0], body: Buffer.from(id), attributes: {} });
  return { clock, table, sent, store, relay, insert };
}

describe('the relay', () => {
  it('keeps the order of a transaction that commits between two pages and has a row on each', async () => {
    const { clock, sent, relay, insert } = relayOf(() => commits.forEach((commit) => commit()));
    const commits = ['a1', 'k1', 'b1', 'k2', 'c1'].map(insert);
    for (const at of [0, 2, 4]) commits[at]?.();
    relay.start();
    await clock.advance(2000);
    expect(sent.filter((name) => name.startsWith('k'))).toEqual(['k1', 'k2']);
    await Promise.all([relay.stop(), clock.advance(1000)]);
  });

  it('reads the table from its beginning when another server assigns the same positions', async () => {
    const { clock, table, sent, store, relay, insert } = relayOf(() => undefined);
    insert('a1')();
    relay.start();
    await clock.advance(5500);
    table.failOver();
    for (const name of ['k1', 'k2']) insert(name)();
    store.events.emit('commit');
    await clock.advance(2000);
    expect(sent).toEqual(['a1', 'k1', 'k2']);
    await Promise.all([relay.stop(), clock.advance(1000)]);
  });

  it('sends a row at the shutdown that was committed behind the current page', async () => {
    let stopped: Promise<void> | undefined;
    const { clock, sent, store, relay, insert } = relayOf(() => {
      commitLate?.();
      store.events.emit('commit');
      stopped ??= relay.stop();
    });
    const [commitLate, ...others] = ['k1', 'a1', 'b1', 'c1'].map(insert);
    for (const commit of others) commit();
    relay.start();
    await clock.advance(1000);
    await stopped;
    expect(sent.sort()).toEqual(['a1', 'b1', 'c1', 'k1']);
  });

  it('tries a destination again at the shutdown, although it has just failed', async () => {
    const { clock, sent, store, relay, insert } = relayOf((name) => {
      if (name === 'a1') throw new SendFailed('no response', { reason: 'timeout', outcome: 'unknown', attempts: 1 });
    });
    insert('a1')();
    relay.start();
    await clock.advance(100);
    for (const name of ['b1', 'c1', 'd1']) insert(name)();
    store.events.emit('commit');
    await Promise.all([relay.stop(), clock.advance(1000)]);
    expect(sent.sort()).toEqual(['b1', 'c1', 'd1']);
  });
});
