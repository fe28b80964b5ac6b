import { FakeClock } from '../../../testing/index.js';
import { type BrokerStatus, ReachabilityTable } from './reachability-table.js';

function create() {
  const clock = new FakeClock();
  const table = new ReachabilityTable(clock);
  const reported: string[] = [];
  const end = table.onChange((state) => reported.push(state));
  return { clock, table, reported, end };
}

describe('ReachabilityTable', () => {
  it('tells when one of several brokers is lost, when all are, and when they are back', () => {
    const { table, reported } = create();
    for (const address of ['a', 'b']) table.answered(address);
    table.lost('a', 'closed');
    table.lost('b', 'closed');
    table.lost('b', 'closed');
    table.answered('b');
    expect(table.state).toBe('reconnecting');
    table.answered('a');
    expect(reported).toEqual(['reconnecting', 'disconnected', 'reconnecting', 'connected']);
  });

  it('does not care for addresses that never answered, and not for brokers that were taken away', () => {
    const { table, reported } = create();
    table.lost('name-server', 'closed');
    table.answered('a');
    table.answered('b');
    table.lost('a', 'closed');
    table.forgotten('a');
    expect(reported).toEqual(['reconnecting', 'connected']);
  });

  it('notifies no removed listener, and no listener after the end', () => {
    const { table, reported, end } = create();
    table.answered('a');
    end();
    table.lost('a', 'closed');
    table.onChange((state) => reported.push(state));
    table.close();
    table.answered('a');
    expect([reported, table.state]).toEqual([[], 'connected']);
  });

  it('takes a broker for removed when it has not answered for two minutes while others do', async () => {
    const { clock, table } = create();
    table.failed('a', 'down');
    table.answered('b');
    await clock.advance(119_999);
    expect(table.areGone(['a'])).toBe(false);
    await clock.advance(1);
    expect([table.areGone(['a']), table.areGone(['a', 'b'])]).toEqual([true, false]);
    table.lost('b', 'closed');
    expect(table.areGone(['a'])).toBe(false);
  });

  it('reports a broker when it stops to answer, every five minutes while it does not, and when it is back', async () => {
    const { clock, table } = create();
    const reports: BrokerStatus[] = [];
    table.onBroker((status) => reports.push(status));
    table.failed('a', 'no access key');
    table.failed('a', 'no access key');
    expect([table.state, table.unreachable, reports.length]).toEqual([
      'disconnected',
      [{ address: 'a', answers: false, reason: 'no access key' }],
      1,
    ]);
    await clock.advance(300_000);
    table.failed('a', 'refused');
    table.answered('a');
    expect(reports.slice(1)).toEqual([
      { address: 'a', answers: false, reason: 'refused' },
      { address: 'a', answers: true, reason: undefined },
    ]);
  });
});
