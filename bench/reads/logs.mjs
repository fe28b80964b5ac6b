// The two commit logs from which backlogs are read. Each repeats a pattern of messages of 1 KiB.
import { createHash } from 'node:crypto';
import { PREPARED_FRAMES, preparedSends } from '../kit/light-load.mjs';

function mixedMessage(n) {
  const share = n / PREPARED_FRAMES;
  if (share < 0.12) return { topic: share < 0.1 ? 'tenth' : 'fiftieth' };
  return { topic: 'rest', tag: n % 10 === 0 ? 'TagB' : 'TagA' };
}

/** Shuffles the messages in the same way for each run. Those of a topic go to its queues in turn, as a producer sends them. */
function patternOf(messageAt, queues) {
  const sent = {};
  return Array.from({ length: PREPARED_FRAMES }, (_, n) => ({
    ...messageAt(n),
    rank: createHash('sha1').update(`${n}`).digest().readInt32BE(),
  }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ topic, tag }) => ({ topic, tag, queues, queueId: (sent[topic] = (sent[topic] ?? 0) + 1) % queues }));
}

function logOf(pattern, times) {
  const size = pattern.length * times;
  return {
    size,
    countOf: (topic, tag) => times * pattern.filter((one) => one.topic === topic && (tag === '*' || one.tag === tag)).length,
    async fill(port) {
      const send = await preparedSends(port, { size: 1024, window: 64, pattern });
      await send(size);
    },
  };
}

export const denseLog = (quick) =>
  logOf(
    patternOf(() => ({ topic: 'backlog' }), 4),
    quick ? 1 : 25,
  );
export const mixedLog = (quick) => logOf(patternOf(mixedMessage, 8), quick ? 2 : 125);
