// Since format 9, a master that was refused because another broker had its name leaves the empty file `displaced` in its store.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startClient } from './cluster.mjs';
import { STORE_SIZES } from './observe.mjs';
import { coreOf, startProgram } from './programs.mjs';
import { imagesOf, SAVED_AFTER_MS } from './stores.mjs';

const [TOPIC, GROUP] = ['orders', 'billing'];

async function send(instance, prefix, count) {
  await instance.admin().topics.createOrUpdate({ topic: TOPIC, readQueueNums: 1, writeQueueNums: 1 });
  const producer = instance.producer({ group: 'shop', sendMsgTimeoutMs: 60_000 });
  await producer.start();
  for (let at = 0; at < count; at++) await producer.send({ topic: TOPIC, body: `${prefix}-${at}` });
  await producer.shutdown(1000);
}

/** @returns the running consumer, and a function that waits for a body and returns all that have arrived */
async function consume({ testing }, instance) {
  const bodies = [];
  const onMessage = ({ body }) => void bodies.push(body.toString());
  const consumer = instance.pushConsumer({ group: GROUP, subscriptions: new Map([[TOPIC, '*']]), concurrency: 1, onMessage });
  await consumer.start();
  const until = (body) =>
    testing.eventually(
      `${body} has arrived`,
      async () => bodies,
      (all) => all.includes(body),
    );
  return { consumer, until };
}

async function startBroker(core, namesrvAddr, storePathRootDir) {
  const broker = new core.broker.Broker({ config: { ...STORE_SIZES, listenPort: 0, namesrvAddr, storePathRootDir } });
  await broker.start();
  return broker;
}

/** Runs `work` with a name server and a client. `work` also gets a function that starts a stray broker with an empty store. */
async function withCluster(core, work) {
  const nameServer = new core.namesrv.NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const namesrvAddr = nameServer.address;
  const instance = await startClient(core, { namesrvAddr, pollNameServerIntervalMs: 200 });
  const strayFolder = mkdtempSync(join(tmpdir(), 'stray-'));
  try {
    return await work({ namesrvAddr, instance, startStray: () => startBroker(core, namesrvAddr, strayFolder) });
  } finally {
    await instance.shutdown(1000);
    await nameServer.stop(1000);
    rmSync(strayFolder, { recursive: true });
  }
}

export async function displacedOf(clone) {
  const core = await coreOf(clone);
  const write = (folder, signal) =>
    withCluster(core, async ({ namesrvAddr, instance, startStray }) => {
      const master = await startBroker(core, namesrvAddr, folder);
      await send(instance, 'early', 2);
      const { consumer, until } = await consume(core, instance);
      await until('early-1');
      await consumer.shutdown(60_000);
      await send(instance, 'backlog', 8);
      await master.stop(5000);
      const stray = await startStray();
      const settings = { ...STORE_SIZES, listenPort: 0, managementPort: -1, namesrvAddr, storePathRootDir: folder };
      const refused = await startProgram(clone, 'broker', settings);
      await sleep(SAVED_AFTER_MS);
      await refused.end(signal);
      await stray.stop(5000);
      assert.ok(existsSync(join(folder, 'displaced')), 'the master was not refused');
      return { format: 9 };
    });
  return imagesOf(core, write, observeDisplaced);
}

/** A consumer reads from a stray broker beyond its offset in the store, and must still receive the store's whole backlog. */
export function observeDisplaced(core, folder) {
  return withCluster(core, async ({ namesrvAddr, instance, startStray }) => {
    const stray = await startStray();
    await send(instance, 'diverted', 6);
    const { consumer, until } = await consume(core, instance);
    await until('diverted-5');
    await stray.stop(5000);
    const master = await startBroker(core, namesrvAddr, folder);
    try {
      return { received: await until('backlog-7') };
    } finally {
      await consumer.shutdown(1000);
      await master.stop(5000);
    }
  });
}
