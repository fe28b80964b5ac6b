import { freeListenPort } from '../../testing/free-ports.js';
import { expectSendsToOutlast } from '../client/restart-under-load.suite.js';
import { testFolder } from '../kit/test-folder.js';
import { MortalProcess } from './mortal-process.js';

const folder = testFolder('waiting-sends');
let servers: MortalProcess;
afterEach(() => servers.kill());

it.each([
  ['SIGTERM', '0'],
  ['SIGKILL', 'SIGKILL'],
] as const)(
  'sends with waitForBrokerMs outlast a restart of the name server and the broker after %s',
  async (signal, end) => {
    const namesrv = { listenPort: await freeListenPort() };
    const settings = { listenPort: await freeListenPort(), storePathRootDir: await folder.of(signal), mappedFileSizeCommitLog: 4 << 20 };
    const start = async () => {
      servers = new MortalProcess('servers-child.mjs', { folder: folder.compiled, namesrv, settings });
      expect([await servers.ready(), servers.complaints]).toEqual(['ready', '']);
    };
    const stop = async () => {
      servers.signal(signal);
      expect(await servers.died).toBe(end);
    };
    await start();
    await expectSendsToOutlast({ namesrvAddr: `127.0.0.1:${namesrv.listenPort}`, keepsPipelineOrder: true, stop, start }, 'orders');
  },
  120_000,
);
