// The work that all contestants do.

/** Each listener writes a row for a message of its topic, and sends a message to `next` if it has one. */
const listeners = [
  { group: 'billing', topic: 'placed', next: 'paid' },
  { group: 'shipping', topic: 'paid' },
  ...[1, 2, 3, 4, 5].map((number) => ({ group: `reader${number}`, topic: 'announced' })),
];
export const listenersOf = (topic) => listeners.filter((listener) => listener.topic === topic);
/** The listeners that a message reaches, directly or through other listeners. */
export const listenersAfter = (topic) => listenersOf(topic).flatMap((listener) => [listener, ...listenersAfter(listener.next)]);

export const REQUESTS = 16;
export const WORKERS = 24;
export const BATCH_SIZE = 100;

/** All processes of a machine share this clock, so a chain can begin in one process and end in another. */
export const nowMs = () => Number(process.hrtime.bigint()) / 1e6;

const pad = 'x'.repeat(200);
export const payloadOf = (id, isKeyed) => ({ id, key: isKeyed ? `order-${id}` : undefined, beganMs: nowMs(), pad });

/** The table has no unique index, so that a repeated effect would be counted. */
export const EFFECTS = 'CREATE TABLE effects (position serial, step text NOT NULL, id int NOT NULL)';
