import type { MessageQueue } from 'rocketmq-core/client';

const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b);

export const sortedBy = <T>(items: Iterable<T>, key: (item: T) => string): T[] => [...items].sort((a, b) => compareText(key(a), key(b)));

export const sortedByName = <T>(map: ReadonlyMap<string, T>): Map<string, T> => new Map(sortedBy(map, ([name]) => name));

export const sortedByQueue = <T extends { readonly queue: MessageQueue }>(items: readonly T[]): T[] =>
  items.toSorted(
    ({ queue: a }, { queue: b }) => compareText(a.topic, b.topic) || compareText(a.brokerName, b.brokerName) || a.queueId - b.queueId,
  );

/** The columns for a queue of a topic that the command line names. */
export const placeOf = ({ brokerName, queueId }: MessageQueue) => ({ brokerName, queueId });

/** Brokers send 0 or -1 for "never". */
export const dateOf = (timestamp = 0): Date | undefined => (timestamp > 0 ? new Date(timestamp) : undefined);

export const sumOf = <T>(items: readonly T[], value: (item: T) => number): number => items.reduce((sum, item) => sum + value(item), 0);
