import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { smallFileSizes } from '../../src/base/index.js';
import { Broker, restoreBackup, takeBackup, type BrokerOptions } from '../../src/broker/index.js';
import { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { NodeFileSystem } from '../../src/runtime/index.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { itOnLinux, itOnPosix } from '../kit/conditions.js';

describe('the files of a broker', () => {
  let home: ReturnType<typeof temporaryFolder>;
  let store: string;
  let warnings: string[];

  beforeEach(() => {
    home = temporaryFolder('private');
    chmodSync(home.folder, 0o755);
    store = join(home.folder, 'store');
    warnings = [];
  });
  afterEach(() => home.remove());

  const modeOf = (path: string) => statSync(path).mode & 0o7777;
  const treeOf = (folder: string) => [folder, ...readdirSync(folder, { recursive: true }).map((name) => join(folder, String(name)))];
  const withBits = (folder: string, bits: number) => treeOf(folder).filter((path) => (modeOf(path) & bits) !== 0);
  const setModes = (folderMode: number, fileMode: number) => {
    for (const path of treeOf(store)) chmodSync(path, statSync(path).isDirectory() ? folderMode : fileMode);
  };

  /** Runs the broker until it has stored a message. */
  async function run(
    { config, files }: BrokerOptions = {},
    work?: (client: ClientInstance, address: string) => Promise<unknown>,
  ): Promise<void> {
    const namesrv = new NameServer({ config: { listenPort: 0 } });
    await namesrv.start();
    const namesrvAddr = namesrv.address;
    const broker = new Broker({
      config: { ...smallFileSizes, namesrvAddr, listenPort: 0, storePathRootDir: store, ...config },
      logger: { log: (level, text) => void (level === 'warn' && warnings.push(text)) },
      ...(files && { files }),
    });
    const client = new ClientInstance({ namesrvAddr, credentials: { accessKey: 'admin', secretKey: 'secret' } });
    try {
      await broker.start();
      await client.start();
      const producer = client.producer({ group: 'shop' });
      await producer.start();
      await producer.send({ topic: 'orders', body: 'card-4111' });
      await work?.(client, broker.address);
    } finally {
      await client.shutdown(0);
      await broker.stop(0);
      await namesrv.stop(0);
    }
  }

  itOnPosix('are closed to other accounts in a new store, its backup and a restore into an open folder', async () => {
    const [backup, restored] = [join(home.folder, 'backup'), join(home.folder, 'restored')];
    await run({}, (client, address) => takeBackup({ source: client.admin().backups.source(address), folder: backup }));
    mkdirSync(restored);
    chmodSync(restored, 0o755);
    await restoreBackup({ folder: backup, storePathRootDir: restored });
    expect([store, backup, restored].flatMap((folder) => withBits(folder, 0o077))).toEqual([restored]);
  });

  itOnPosix('are closed at the start if every account can read them, but the root is left to its owner', async () => {
    await run();
    setModes(0o755, 0o644);
    mkdirSync(join(store, 'of-another-program'), 0o755);
    await run();
    const folders = ['commitlog', 'consumequeue', 'index', 'config', '', 'of-another-program'];
    expect(folders.map((name) => modeOf(join(store, name)))).toEqual([0o700, 0o700, 0o700, 0o700, 0o755, 0o755]);
  });

  itOnPosix('keep narrower permissions that an operator has given', async () => {
    await run();
    setModes(0o750, 0o640);
    await run();
    expect(modeOf(join(store, 'commitlog'))).toBe(0o750);
  });

  itOnLinux('stay readable for the group of a volume with the set-group-ID bit, except for the passwords', async () => {
    mkdirSync(store);
    chmodSync(store, 0o2777);
    await run({ config: { initAuthenticationUser: '{"username":"admin","password":"secret"}' } });
    expect(withBits(store, 0o007)).toEqual([store]);
    expect(treeOf(store).filter((path) => (modeOf(path) & 0o040) === 0)).toEqual([join(store, 'config/auth.json')]);
    setModes(0o2775, 0o664);
    await run();
    expect([modeOf(store), modeOf(join(store, 'commitlog'))]).toEqual([0o2775, 0o2770]);
  });

  describe('in a folder that the broker cannot change', () => {
    const config = { authenticationEnabled: true, initAuthenticationUser: '{"username":"admin","password":"secret"}' };
    const unable = (isFixed: (path: string) => boolean) =>
      new (class extends NodeFileSystem {
        override closeToOthersSync(path: string): boolean {
          return !isFixed(path) && super.closeToOthersSync(path);
        }
      })();
    beforeEach(async () => {
      await run();
      setModes(0o755, 0o644);
    });
    const aboutMessages = () => warnings.filter((text) => text.includes('can read the messages'));

    itOnPosix('are closed one by one', async () => {
      const commitLog = join(store, 'commitlog');
      await run({ config, files: unable((path) => path === commitLog) });
      expect([withBits(commitLog, 0o077), aboutMessages()]).toEqual([[commitLog], []]);
    });

    // Other systems keep temporary folders inside a private one.
    itOnLinux('cause a warning if they cannot be changed either, unless a parent folder is closed', async () => {
      await run({ config, files: unable(() => true) });
      expect(aboutMessages()).toHaveLength(1);
      chmodSync(home.folder, 0o700);
      await run({ config, files: unable(() => true) });
      expect(aboutMessages()).toHaveLength(1);
    });
  });
});
