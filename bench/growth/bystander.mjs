// A client that asks every few milliseconds. It tells the longest wait when the main thread asks for it.
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { GetTopicConfig } from 'rocketmq-core/internal/protocol';
import { Wire } from './wire.mjs';

const PAUSE_MS = 5;
const wire = await Wire.connect(workerData.port);
let longestMs = 0;
let isAsked = false;
parentPort.on('message', () => (isAsked = true));
parentPort.postMessage('ready');
for (;;) {
  const askedMs = performance.now();
  await wire.ask(GetTopicConfig, { topic: 'TBW102' });
  longestMs = Math.max(longestMs, performance.now() - askedMs);
  // Only here, so that a wait that still goes on counts.
  if (isAsked) {
    parentPort.postMessage(longestMs);
    longestMs = 0;
    isAsked = false;
  }
  await sleep(PAUSE_MS);
}
