import { Broker } from 'rocketmq-core/broker';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { jsonRows } from './terminal.js';

const servers: (Broker | NameServer)[] = [];

async function started<T extends Broker | NameServer>(server: T): Promise<T> {
  servers.unshift(server);
  await server.start();
  return server;
}

afterEach(async () => {
  for (const server of servers.splice(0)) await server.stop(0);
});

it('lists a promoted slave as a problem until it has taken over at the same address', async () => {
  const nameServer = await started(new NameServer({ config: { listenPort: 0 }, files: new MemoryFileSystem() }));
  const env = { NAMESRV_ADDR: nameServer.address };
  const small = { mappedFileSizeCommitLog: 1 << 16, maxHashSlotNum: 100, maxIndexNum: 1000, timerWheelEnable: false };
  const config = { ...small, listenPort: 0, storePathRootDir: '/store', namesrvAddr: nameServer.address };
  const master = await started(new Broker({ config, files: new MemoryFileSystem() }));
  const files = new MemoryFileSystem();
  const slave = await started(new Broker({ config: { ...config, brokerRole: 'SLAVE', brokerId: 1 }, files }));
  expect(await jsonRows('problems', { env })).toEqual([]);
  await slave.stop(1000);

  const promoted = await started(new Broker({ config, files }));
  const { address } = promoted;
  const text = expect.stringMatching(`${address} waits for its name: .* already used by ${master.address}`) as unknown;
  expect(await jsonRows('problems', { env })).toEqual([{ kind: 'waiting-for-name', text }]);
  await master.stop(1000);
  await eventually(() => promoted.readiness().status === 'up');
  expect([promoted.address, await jsonRows('problems', { env })]).toEqual([address, []]);
});
