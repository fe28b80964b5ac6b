// Has the broker program of a release grow from one broker to three with `brokerProcesses`, and ends it before it has added the third.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FIRST_USER, ROOT } from './cluster.mjs';
import { fillUsers } from './fill.mjs';
import { observeProcesses, routed, withBrokers } from './observe-processes.mjs';
import { coreOf, startProgram } from './programs.mjs';
import { imagesOf, SAVED_AFTER_MS } from './stores.mjs';

const ONE_QUEUE = { readQueueNums: 1, writeQueueNums: 1 };
const ONE_DAY = 86_400_000;

/** Each broker gets as many messages as its number, and the group has consumed all but the last. */
async function fillTopic(core, instance, topic, brokerCount) {
  const producer = instance.producer({ group: topic, sendMsgTimeoutMs: 60_000 });
  await producer.start();
  for (const [at, brokerName] of (await routed(core, instance, topic, brokerCount)).entries()) {
    const queue = { topic, brokerName, queueId: 0 };
    for (let number = 0; number <= at; number++)
      await producer.send({ topic, body: `${number} for ${brokerName}`, keys: topic, tags: 'A' }, { queue });
    await instance.admin().offsets.commit('billing', queue, at);
  }
}

async function write(core, start, folder, signal) {
  // The folders of the further brokers depend on these settings, so the two images have different ones.
  const folders = { storePathRootDir: 'store', ...(signal === 'SIGKILL' && { storePathCommitLog: 'log', authConfigPath: 'auth' }) };
  const run = (settings, work) => withBrokers(core, start, { folder, folders, credentials: ROOT, settings }, work);
  await run(FIRST_USER, async ({ instance }) => {
    await fillUsers(instance.admin());
    await instance.admin().groups.createOrUpdate({ groupName: 'billing', retryMaxTimes: 5 });
    await instance.admin().topics.createOrUpdate({ topic: 'orders', ...ONE_QUEUE });
  });
  await run({ brokerProcesses: 2, brokerAddDelay: 0 }, async ({ instance }) => {
    await core.testing.eventually(() => !existsSync(join(folder, 'store/brokerProcesses/2/notYetAdded')));
    await fillTopic(core, instance, 'orders', 2);
  });
  await run({ brokerProcesses: 3, brokerAddDelay: ONE_DAY, flushConsumerOffsetInterval: 100 }, async ({ instance, program }) => {
    await instance.admin().groups.createOrUpdate({ groupName: 'billing', retryMaxTimes: 5 });
    await instance.admin().topics.createOrUpdate({ topic: 'paid', ...ONE_QUEUE });
    await fillTopic(core, instance, 'paid', 3);
    await sleep(SAVED_AFTER_MS);
    await program.end(signal);
  });
  return { folders };
}

/** @returns the text or bytes of each file to keep, by its name */
export async function processesOf(clone) {
  const core = await coreOf(clone);
  const start = (settings) => startProgram(clone, 'broker', settings);
  return imagesOf(
    core,
    (folder, signal) => write(core, start, folder, signal),
    (_core, folder, record) => observeProcesses(core, start, folder, record),
  );
}
