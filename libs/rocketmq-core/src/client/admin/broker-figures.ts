/** The main rows of `mqadmin brokerStatus` as numbers. Times are milliseconds since the epoch. */
export interface BrokerFigures {
  /** For example `V5_5_0` or `rocketmq-core-1.2.3`. */
  readonly version: string;
  readonly bootTimestamp: number;
  /** Messages stored per second, over the last ten seconds. */
  readonly putPerSecond: number;
  /** Messages delivered per second, over the last ten seconds. */
  readonly getPerSecond: number;
  /** Messages received since the start. */
  readonly putTotal: number;
  /** Messages delivered since the start. */
  readonly getTotal: number;
  readonly putBytesTotal: number;
  /** Messages received since midnight at the broker. */
  readonly putToday: number;
  readonly getToday: number;
  /** Used share of the disk with the commit log, 0 to 1. */
  readonly diskUsedRatio: number | undefined;
  /** Brokers round this size and the next to a tenth of their unit. */
  readonly diskTotalBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  readonly commitLogBytes: number;
  /** Bytes of the commit log that consumers cannot see yet. */
  readonly dispatchBehindBytes: number;
  /** Undefined while the store is empty. */
  readonly earliestMessageAt: number | undefined;
  /** Set while the broker accepts no messages: the cause, followed by the remedy. At Apache's brokers, only `status` finds one, and only a missing write permission. */
  readonly refusal?: string;
  /** Every row as the broker sent it. */
  readonly all: ReadonlyMap<string, string>;
}

export function brokerFigures(all: ReadonlyMap<string, string>): BrokerFigures {
  // A rate has three numbers, for 10, 60 and 600 seconds. Brokers write -1, NaN or nothing for an unknown value.
  const known = (name: string) => {
    const value = Number.parseFloat(all.get(name) ?? '');
    return Number.isFinite(value) && value >= 0 ? value : undefined;
  };
  const count = (name: string) => known(name) ?? 0;
  const [diskTotalBytes, diskFreeBytes] = sizesIn(all.get('commitLogDirCapacity') ?? '');
  const refusal = all.get('messageRefusal');
  return {
    version: all.get('brokerVersionDesc') ?? '',
    bootTimestamp: count('bootTimestamp'),
    putPerSecond: count('putTps'),
    // Releases before 5.0 misspell the name.
    getPerSecond: known('getTransferredTps') ?? count('getTransferedTps'),
    putTotal: count('msgPutTotalTodayNow'),
    getTotal: count('msgGetTotalTodayNow'),
    putBytesTotal: count('putMessageSizeTotal'),
    putToday: count('msgPutTotalTodayNow') - count('msgPutTotalTodayMorning'),
    getToday: count('msgGetTotalTodayNow') - count('msgGetTotalTodayMorning'),
    diskUsedRatio: known('commitLogDiskRatio'),
    diskTotalBytes,
    diskFreeBytes,
    commitLogBytes: count('commitLogMaxOffset') - count('commitLogMinOffset'),
    dispatchBehindBytes: count('dispatchBehindBytes'),
    earliestMessageAt: known('earliestMessageTimeStamp'),
    ...(refusal !== undefined && { refusal }),
    all,
  };
}

/** Reads `Total : 1.5 TiB, Free : 900 B.` Java writes the decimal separator of its locale. */
function sizesIn(text: string): number[] {
  return [...text.matchAll(/: (\d+(?:[.,]\d)?) ([BKMGTPE])/g)].map(([, digits = '', unit = '']) =>
    Math.round(Number(digits.replace(',', '.')) * 1024 ** 'BKMGTPE'.indexOf(unit)),
  );
}
