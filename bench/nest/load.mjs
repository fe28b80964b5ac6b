// The load of both applications of every contestant, independent of Nest and of the transport.
import { setTimeout as sleep } from 'node:timers/promises';
import { labelsOf } from '../kit/labels.mjs';

const OUTSTANDING_MAX = 256;
/** Ends a turn early. NATS does not slow a producer down, and disconnects a consumer that is 64 MiB behind. */
const COUNT_MAX = 100_000;
/** Fills a payload to about 256 bytes of JSON. */
const pad = 'x'.repeat(224);
const nowMs = () => performance.timeOrigin + performance.now();

/** The labels of a message, for transports that have only headers. */
export const headersOf = ({ keys, tag, properties }) => ({ key: keys, tag, ...properties });

/** `handle` is the listener. `answer` waits until the messages of a turn have arrived, and returns their latencies. */
export function consumer() {
  const latencies = [];
  let missing = 0;
  let arrived;
  return {
    async handle({ sentMs }) {
      await Promise.resolve();
      if (sentMs !== undefined) latencies.push(nowMs() - sentMs);
      if (--missing === 0) arrived();
    },
    async answer({ count }) {
      missing += count;
      if (missing > 0) await new Promise((resolve) => (arrived = resolve));
      // The first quarter is the warm-up.
      const sorted = Float64Array.from(latencies.splice(0).slice(count / 4)).sort();
      const at = (share) => sorted[Math.floor(sorted.length * share)];
      return { p50Ms: at(0.5), p99Ms: at(0.99) };
    },
  };
}

async function sendAtFullLoad(send, { seconds }) {
  const endMs = performance.now() + seconds * 1000;
  let count = 0;
  const lane = async () => {
    while (count < COUNT_MAX && performance.now() < endMs) await send({ id: count, pad }, labelsOf(count++));
  };
  await Promise.all(Array.from({ length: OUTSTANDING_MAX }, lane));
  return { count };
}

/** Sends the due messages every millisecond, without waiting for answers. A failed send ends the process. */
async function sendAtRate(send, { seconds, perSecond }) {
  const beganMs = nowMs();
  let [count, answered] = [0, 0];
  while (answered < seconds * perSecond) {
    const due = Math.min(seconds, (nowMs() - beganMs) / 1000) * perSecond;
    for (; count < due; count += 1) void send({ id: count, pad, sentMs: nowMs() }, labelsOf(count)).then(() => (answered += 1));
    await sleep(1);
  }
  return { count };
}

/** `send(payload, labels)` resolves when the server has the message. */
export const producer = (send) => ({ answer: (turn) => (turn.perSecond === undefined ? sendAtFullLoad : sendAtRate)(send, turn) });

/** Applies a decorator to a method, as a compiler does. */
export function decorate(target, name, decorator) {
  const descriptor = Object.getOwnPropertyDescriptor(target.prototype, name);
  Object.defineProperty(target.prototype, name, decorator(target.prototype, name, descriptor) ?? descriptor);
}

/** Answers the commands of the parent process, and closes the application when that disconnects. */
export function serve(app, load) {
  process.on('message', async (command) => process.send(await load.answer(command)));
  process.once('disconnect', () => void app.close().finally(() => process.exit()));
  process.send('ready');
}
