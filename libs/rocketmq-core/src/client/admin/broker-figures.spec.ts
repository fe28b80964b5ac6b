import { brokerFigures } from './broker-figures.js';

describe('brokerFigures', () => {
  it('reads the rows of a 4.x broker with an empty store and a decimal comma', () => {
    const rows = {
      putTps: '  ',
      getTransferedTps: '1.5E3 2.0 3.0',
      earliestMessageTimeStamp: '-1',
      commitLogDirCapacity: 'Total : 1,5 KiB, Free : 900 B.',
      msgPutTotalTodayNow: '7',
      msgPutTotalTodayMorning: '5',
    };
    expect(brokerFigures(new Map(Object.entries(rows)))).toMatchObject({
      putPerSecond: 0,
      getPerSecond: 1500,
      earliestMessageAt: undefined,
      diskUsedRatio: undefined,
      diskTotalBytes: 1536,
      diskFreeBytes: 900,
      putToday: 2,
    });
  });
});
