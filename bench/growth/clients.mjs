import { Worker } from 'node:worker_threads';

export const PARALLEL = 64;

export async function inParallel(count, run) {
  let next = 0;
  const worker = async () => {
    while (next < count) await run(next++);
  };
  await Promise.all(Array.from({ length: PARALLEL }, worker));
}

/** Another client, in its own thread, which asks every few milliseconds and keeps the longest wait. */
export async function startBystander(port) {
  const worker = new Worker(new URL('./bystander.mjs', import.meta.url), { workerData: { port } });
  const answer = () => new Promise((resolve) => worker.once('message', resolve));
  await answer();
  return {
    /** The longest wait in ms since the last call. */
    longestMs: () => {
      worker.postMessage('longest');
      return answer();
    },
    stop: () => worker.terminate(),
  };
}
