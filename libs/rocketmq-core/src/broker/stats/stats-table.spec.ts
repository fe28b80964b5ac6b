import { SystemClock } from '../../runtime/index.js';
import { RateWindow } from './sample-loop.js';
import { SAMPLE_PERIOD_MS } from './stats-item.js';
import { StatsTable } from './stats-table.js';

describe('StatsTable', () => {
  it('shows the stored messages of a topic as sum, rate and mean', async () => {
    let nowMs = 0;
    const stats = new StatsTable('C', () => nowMs);
    stats.countPut('T', 30, { kind: 'ok', size: 3000 });
    stats.countPut('T', 10, { kind: 'ok', size: 1000 });
    await stats.sample((nowMs += SAMPLE_PERIOD_MS), new SystemClock());
    expect(stats.view('TOPIC_PUT_NUMS', 'T')?.minute).toEqual({ sum: 40, tps: 4, avgpt: 20 });
    expect(stats.view('TOPIC_PUT_SIZE', 'T')?.minute.sum).toBe(4000);
    expect(stats.view('BROKER_PUT_NUMS', 'C')?.minute.sum).toBe(40);
    expect(stats.view('TOPIC_PUT_NUMS', 'other')).toBeUndefined();
    expect(stats.view('NO_SUCH_NAME', 'T')).toBeUndefined();
    expect(stats.putPerSecond('T')).toBe(4);
    expect(stats.putTotal).toBe(40);
  });

  it('counts messages after a failed sync separately', () => {
    const stats = new StatsTable('C', () => 0);
    stats.countPut('T', 2, { kind: 'flush-disk-timeout', size: 10 });
    expect([stats.putTotal, [...stats.putFlows()], [...stats.unknownPuts()]]).toEqual([0, [], [['T', 2]]]);
    stats.countPut('T', 3, { kind: 'flush-slave-timeout', size: 10 });
    expect([stats.putTotal, [...stats.unknownPuts()]]).toEqual([3, [['T', 2]]]);
    stats.removeTopic('T');
    expect([...stats.unknownPuts()]).toEqual([]);
  });

  it('does not count the reads of tools as deliveries', () => {
    const stats = new StatsTable('C', () => 0);
    stats.countGet('G', 'T', { messages: 3, bytes: 400 });
    stats.countGet('TOOLS_CONSUMER', 'T', { messages: 5, bytes: 500 });
    expect(stats.deliveredTotal).toBe(3);
  });

  it('keeps system topics out of the totals of the day, and message types apart', () => {
    const stats = new StatsTable('C', () => 0);
    stats.countPut('T', 1, { kind: 'ok', size: 100 });
    stats.countPut('T', 2, { kind: 'ok', size: 300 }, 'fifo');
    stats.countPut('SCHEDULE_TOPIC_XXXX', 1, { kind: 'ok', size: 100 }, 'delay');
    stats.countGet('G', 'T', { messages: 3, bytes: 400 });
    stats.countGet('G', 'rmq_sys_any', { messages: 1, bytes: 100 });
    expect([stats.putTotal, stats.getTotal]).toEqual([3, 3]);
    expect([...stats.putFlows()]).toEqual([
      { topic: 'T', type: 'normal', messages: 1, bytes: 100 },
      { topic: 'T', type: 'fifo', messages: 2, bytes: 300 },
      { topic: 'SCHEDULE_TOPIC_XXXX', type: 'delay', messages: 1, bytes: 100 },
    ]);
  });

  it('moves the window of a minute', async () => {
    let nowMs = 0;
    const stats = new StatsTable('C', () => nowMs);
    stats.countPut('T', 600, { kind: 'ok', size: 1 });
    for (let i = 0; i < 7; i++) await stats.sample((nowMs += SAMPLE_PERIOD_MS), new SystemClock());
    expect(stats.putPerSecond('T')).toBe(0);
    expect(stats.putTotal).toBe(600);
  });

  it('counts messages that groups send back, and dead letters', async () => {
    let nowMs = 0;
    const stats = new StatsTable('C', () => nowMs);
    stats.countSendBack('G', 'T');
    stats.countSendBack('G', 'T');
    stats.countDeadLetter('G', 'T');
    await stats.sample((nowMs += SAMPLE_PERIOD_MS), new SystemClock());
    expect(stats.view('SNDBCK_PUT_NUMS', 'T@G')?.minute.sum).toBe(2);
    expect(stats.view('SNDBCK_PUT_NUMS', 'T@other')).toBeUndefined();
    expect([...stats.deadLetterCounts()]).toEqual([{ group: 'G', topic: 'T', messages: 1 }]);
    stats.removeGroup('G');
    expect([stats.view('SNDBCK_PUT_NUMS', 'T@G'), [...stats.deadLetterCounts()]]).toEqual([undefined, []]);
  });

  it('counts deliveries by topic and group, under the key of Java', async () => {
    let nowMs = 0;
    const stats = new StatsTable('C', () => nowMs);
    stats.countGet('G', 'T', { messages: 20, bytes: 200 });
    await stats.sample((nowMs += SAMPLE_PERIOD_MS), new SystemClock());
    expect(stats.view('GROUP_GET_NUMS', 'T@G')?.minute.sum).toBe(20);
    expect(stats.view('GROUP_GET_SIZE', 'T@G')?.minute.sum).toBe(200);
    expect(stats.getPerSecond('G', 'T')).toBe(2);
    stats.removeTopic('T');
    expect(stats.view('GROUP_GET_NUMS', 'T@G')).toBeUndefined();
  });
});

describe('RateWindow', () => {
  it('is 0 before the second sample, then the rate over all samples', () => {
    const rate = new RateWindow(3);
    expect(rate.perSecond(2)).toBe(0);
    rate.sample(0, 0);
    expect(rate.perSecond(2)).toBe(0);
    rate.sample(10, 1000);
    expect(rate.perSecond(600)).toBe(10);
  });

  it('covers only the requested period', () => {
    const rate = new RateWindow(3);
    [0, 100, 100, 100, 130].forEach((total, second) => rate.sample(total, second * 1000));
    expect(rate.perSecond(1)).toBe(30);
    expect(rate.perSecond(3)).toBe(10);
  });
});
