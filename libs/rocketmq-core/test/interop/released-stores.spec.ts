// Apache opens the stores of every release that is kept in `released`.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { unpackFolder } from '../../../../tools/capture-release/folder-image.mjs';
import { messagesOf, STORE_SIZES, type Found } from '../../../../tools/capture-release/observe.mjs';
import { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { startJavaBroker } from '../kit/java-cluster.js';

const released = resolve(import.meta.dirname, '../../../../released');
const stores = readdirSync(released).flatMap((release) => ['stopped', 'killed'].map((end) => ({ release, end })));

describe.each(stores)('a store of $release that was $end', ({ release, end }) => {
  const file = (extension: string) => readFileSync(join(released, release, 'stores', `${end}.${extension}`));

  it('has the same messages under Apache 5.5.0', async () => {
    const storeFolder = mkdtempSync(join(tmpdir(), 'released-'));
    unpackFolder(file('image'), storeFolder);
    const { messages } = (JSON.parse(file('json').toString()) as { found: Found }).found;
    const nameServer = new NameServer({ config: { listenPort: 0 } });
    await nameServer.start();
    // Apache uses real time, so messages must not expire however long ago they were written.
    const conf = { ...STORE_SIZES, fileReservedTime: 1_000_000 };
    const broker = await startJavaBroker({ version: '5.5.0', nameServers: nameServer.address, storeFolder, conf });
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
