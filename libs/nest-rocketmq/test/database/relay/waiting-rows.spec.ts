import { FakeClock } from 'rocketmq-core/internal/testing';
import { OutboxRelay } from '../../../src/database/outbox/relay-loop.js';
import { SimulatedTable } from './simulated-table.js';

const WAITING = 5000;
const COMMITS = 100;

describe('the relay beside many rows that wait for a retry', () => {
  it('reads few rows with few statements for each commit, and the waiting rows only in an occasional sweep', async () => {
    const clock = new FakeClock();
    const table = new SimulatedTable(clock);
    const store = table.store(false);
    let sent = 0;
    const send = () => Promise.resolve(void (sent += 1));
    const relay = new OutboxRelay({ store, transport: { send }, clock, logger: { log: () => undefined }, options: {} });
    const commit = (id: string, dueMs?: number) =>
      table.insert({ id, topic: 'orders', orderingKey: id, body: Buffer.from(id), attributes: {} }, dueMs)();
    for (let at = 0; at < WAITING; at += 1) commit(`waiting-${at}`, 3_600_000);
    relay.start();
    await clock.advance(10_000);
    table.statementCount = 0;
    const rowsRead: number[] = [];
    for (let at = 0; at < COMMITS; at += 1) {
      table.rowsRead = 0;
      commit(`new-${at}`);
      store.events.emit('commit');
      await clock.advance(100);
      rowsRead.push(table.rowsRead);
    }
    expect(sent).toBe(COMMITS);
    expect(table.statementCount / COMMITS).toBeLessThan(5);
    // The pause between two sweeps is 100 times their duration, which is three statements here.
    expect(rowsRead.filter((count) => count > 2).length).toBeLessThan(10);
    expect(rowsRead.reduce((sum, count) => sum + count, 0)).toBeLessThan(7 * WAITING);
    await Promise.all([relay.stop(), clock.advance(1000)]);
  });
});
