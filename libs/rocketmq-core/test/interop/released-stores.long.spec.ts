// Apache opens the stores of every release that is kept in `released`.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpackFolder } from '../../../../tools/capture-release/folder-image.mjs';
import { messagesOf, STORE_SIZES, type StoreRecord } from '../../../../tools/capture-release/observe.mjs';
import { releasedJson, releasedPath, releases } from '../../../../tools/capture-release/releases.mjs';
import { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { startJavaBroker } from '../kit/java-cluster.js';

const stores = releases().flatMap((release) => ['stopped', 'killed'].map((end) => ({ release, end })));

describe.each(stores)('a store of $release that was $end', ({ release, end }) => {
  it('has the same messages under Apache 5.5.1', async () => {
    const storeFolder = mkdtempSync(join(tmpdir(), 'released-'));
    unpackFolder(readFileSync(releasedPath(release, 'stores', `${end}.image`)), storeFolder);
    const { messages } = releasedJson<StoreRecord>(release, 'stores', `${end}.json`).found;
    const nameServer = new NameServer({ config: { listenPort: 0 } });
    await nameServer.start();
    // Apache uses real time, so messages must not expire however long ago they were written.
    const conf = { ...STORE_SIZES, fileReservedTime: 1_000_000 };
    const broker = await startJavaBroker({ version: '5.5.1', nameServers: nameServer.address, storeFolder, conf });
    const client = new ClientInstance({ namesrvAddr: nameServer.address });
    await client.start();
    // Delayed messages are delivered by now.
    const stored = Object.fromEntries(Object.entries(messages).filter(([topic]) => topic !== 'delayed'));
    expect(await messagesOf(client, Object.keys(stored))).toEqual(stored);
    await client.shutdown(1000);
    await broker.kill();
    await nameServer.stop(1000);
    rmSync(storeFolder, { recursive: true });
  }, 240_000);
});
