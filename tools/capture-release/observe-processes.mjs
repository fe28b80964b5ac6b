// Reads the stores of a broker program with `brokerProcesses`. The program forks its brokers, so `start` runs a build: that of a release, or today's.
import { join } from 'node:path';
import { LOGIN, startClient } from './cluster.mjs';
import { accessOf, lineOf, messagesOf, STORE_SIZES } from './observe.mjs';

const SETTINGS = {
  ...STORE_SIZES,
  ...LOGIN,
  // With this setting a broker is a replica, which refuses `brokerProcesses`.
  haAllowedAddresses: '',
  listenPort: 0,
  managementPort: -1,
  grpcServerPort: -1,
  // The program uses real time, so messages must not expire however long ago they were written.
  fileReservedTime: 1_000_000,
};

/** Runs the program on the `folders` below `folder`, and awaits `work` when all its brokers have registered. */
export async function withBrokers(core, start, { folder, folders, credentials, settings }, work) {
  const nameServer = new core.namesrv.NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const namesrvAddr = nameServer.address;
  const paths = Object.fromEntries(Object.entries(folders).map(([key, name]) => [key, join(folder, name)]));
  const instance = await startClient(core, { namesrvAddr, credentials });
  let program;
  try {
    program = await start({ ...SETTINGS, ...paths, namesrvAddr, ...settings });
    const ask = () => instance.admin().cluster.brokers();
    const brokers = await core.testing.eventually('all have registered', ask, ({ length }) => length === (settings.brokerProcesses ?? 1));
    return await work({ instance, namesrvAddr, brokers, program });
  } finally {
    await instance.shutdown(0);
    await program?.end();
    await nameServer.stop(1000);
  }
}

/** Waits until so many brokers have the topic. @returns their names */
export function routed({ testing }, instance, topic, count) {
  const ask = async () => (await instance.admin().topics.route(topic))?.queueDatas.map(({ brokerName }) => brokerName).sort();
  return testing.eventually(`${count} brokers have ${topic}`, ask, (names) => names?.length === count);
}

/** The third broker was not yet added, so the program must now create the topic `orders` on it. */
export function observeProcesses(core, start, folder, record) {
  const settings = { brokerProcesses: 3, brokerAddDelay: 0 };
  return withBrokers(core, start, { ...record, folder, settings }, async ({ instance, namesrvAddr, brokers }) => {
    const routes = { orders: await routed(core, instance, 'orders', 3), paid: await routed(core, instance, 'paid', 3) };
    const access = {};
    for (const { brokerName, address } of brokers) access[brokerName] = await accessOf(core, { instance, namesrvAddr, address });
    const offsets = {};
    for (const brokerName of routes.paid)
      offsets[brokerName] = await instance.admin().offsets.consumerOffset('billing', { topic: 'paid', brokerName, queueId: 0 });
    const messages = await messagesOf(instance, ['orders', 'paid'], (message) => `${message.queue.brokerName}, ${lineOf(message)}`);
    return { routes, messages, offsets, access };
  });
}
