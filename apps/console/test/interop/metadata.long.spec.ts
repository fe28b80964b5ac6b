import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jest } from '@jest/globals';
import { ClientInstance } from 'rocketmq-core/client';
import { apache, type ClusterKind, servers } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { userProviders } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { JavaTools } from '../../../../libs/rocketmq-core/test/kit/java-tools.js';
import { credentials, fill, login, secured } from '../cli/metadata-fill.js';
import { jsonRows } from '../cli/terminal.js';

jest.setTimeout(300_000);

const root = mkdtempSync(join(tmpdir(), 'rocketmq-export-'));
const ends: (() => Promise<void>)[] = [];

async function start(kind: ClusterKind) {
  // The harness waits for an answer to GET_BROKER_RUNTIME_INFO.
  const ofApache = { ...userProviders, authenticationWhitelist: '28', authorizationWhitelist: '28' };
  const cluster = await kind.start({ conf: { ...secured, ...(!kind.isOurs && ofApache) } });
  const client = new ClientInstance({ namesrvAddr: cluster.nameServers, credentials });
  ends.push(
    () => cluster.stop(),
    () => client.shutdown(0),
  );
  await client.start();
  const name = kind.isOurs ? 'ours' : 'apache';
  await fill(client, name);
  const rocketmq = (line: string) => jsonRows(`${line} -n ${cluster.nameServers}`, { env: login });
  await rocketmq(`export --to ${join(root, name)}`);
  return { name, rocketmq, cluster, admin: client.admin() };
}

type Side = Awaited<ReturnType<typeof start>>;

/** Both sides have the same topics and groups, so every row must be read as unchanged. */
async function importFilesOfMqadmin({ cluster }: Side, target: Side): Promise<void> {
  const tools = await JavaTools.start('5.5.1', cluster.nameServers, credentials);
  ends.push(() => tools.stop());
  const files = {
    metadata: ['-c', 'DefaultCluster'],
    topic: ['-b', cluster.brokerAddress, '-t'],
    subscriptionGroup: ['-b', cluster.brokerAddress, '-g'],
  };
  for (const [file, options] of Object.entries(files)) {
    await tools.run('exportMetadata', '-f', root, ...options);
    const rows = await target.rocketmq(`import --from ${join(root, file)}.json`);
    expect(rows[0]).toMatchObject({ created: 0, kept: 0, unchanged: 2 });
  }
}

afterEach(async () => {
  for (const end of ends.reverse()) await end();
  rmSync(root, { recursive: true });
});

it('export and import move all tables to Apache and from it', async () => {
  const sides = [];
  for (const kind of [...servers.filter(({ isOurs }) => isOurs), apache('5.5.1')]) sides.push(await start(kind));
  for (const { name, rocketmq, admin } of sides) {
    const other = name === 'ours' ? 'apache' : 'ours';
    const counts = async (outcome: string, more = '') =>
      Object.fromEntries((await rocketmq(`import --from ${join(root, other)}${more}`)).map((row) => [String(row.table), row[outcome]]));
    const all = { topics: 2, groups: 1, forbiddenReads: 1, consumeModes: 1, offsets: 1, users: 3, acls: 1, orderConf: 1 };
    expect(await counts('created')).toEqual({ ...all, offsets: 0, users: 2 });
    expect(await counts('changed', ' --only offsets --overwrite --forceOffsets')).toEqual({ offsets: 1 });
    expect(await counts('unchanged')).toEqual(all);

    const queue = { topic: name, brokerName: 'broker-a', queueId: 0 };
    await admin.offsets.commit(name, queue, 0);
    await rocketmq(`import --from ${join(root, name)} --only offsets --overwrite`);
    expect(await admin.offsets.consumerOffset(name, queue)).toBe(2);
    if (name === 'apache') await expect(rocketmq(`backup --to ${join(root, 'backup')}`)).rejects.toThrow('does not support backups');
  }
  const [ours, theirs] = sides;
  if (ours !== undefined && theirs !== undefined) await importFilesOfMqadmin(theirs, ours);
});
