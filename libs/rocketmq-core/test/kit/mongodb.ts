import type { ChildProcess } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MongoClient, type Document } from 'mongodb';
import { freeListenPort } from '../../testing/free-ports.js';
import { endServer, installedServer, launchServer } from './database-process.js';
import { tethered } from './tethered.js';

async function command(url: string, document: Document): Promise<Document> {
  const client = new MongoClient(url, { serverSelectionTimeoutMS: 120_000 });
  return client
    .db('admin')
    .command(document)
    .finally(() => client.close());
}

type Members = 'standalone' | 1 | 3;

/** MongoDB servers in a temporary folder, on free loopback ports. Their fail points are enabled. */
export class MongoDb {
  private servers: ChildProcess[] = [];

  private constructor(
    readonly ports: readonly number[],
    private readonly isSet: boolean,
    private readonly folder: string,
  ) {}

  /** @param members the size of the replica set, or `sharded` for two shards behind two routers */
  static async start(members: Members | 'sharded' = 1): Promise<MongoDb> {
    if (members === 'sharded') return MongoDb.startSharded();
    const mongo = await MongoDb.startUninitiated(members);
    await mongo.initiate();
    return mongo;
  }

  static async startUninitiated(members: Members = 1): Promise<MongoDb> {
    const ports = await Promise.all(Array.from({ length: members === 3 ? 3 : 1 }, () => freeListenPort()));
    const mongo = new MongoDb(ports, members !== 'standalone', await mkdtemp(join(tmpdir(), 'mongodb-')));
    await mongo.launch();
    return mongo;
  }

  /** The `ports` are those of the routers. Such a cluster cannot be restarted. */
  private static async startSharded(): Promise<MongoDb> {
    const mongo = new MongoDb([await freeListenPort(), await freeListenPort()], false, await mkdtemp(join(tmpdir(), 'mongodb-')));
    const startSet = async (role: string, at: number) => {
      const [_id, port] = [`rs${at}`, await freeListenPort()];
      const host = `127.0.0.1:${port}`;
      mongo.servers.push(await mongo.launchOne('mongod', port, [role, `--replSet=${_id}`, '--oplogSize=100']));
      await command(`mongodb://${host}/?directConnection=true`, { replSetInitiate: { _id, members: [{ _id: 0, host }] } });
      return `${_id}/${host}`;
    };
    const [config, ...shards] = await Promise.all(['--configsvr', '--shardsvr', '--shardsvr'].map(startSet));
    mongo.servers.push(...(await Promise.all(mongo.ports.map((port) => mongo.launchOne('mongos', port, [`--configdb=${config}`])))));
    for (const addShard of shards) await mongo.command({ addShard });
    return mongo;
  }

  async initiate(): Promise<void> {
    const replSetInitiate = { _id: 'rs0', members: this.ports.map((port, _id) => ({ _id, host: `127.0.0.1:${port}` })) };
    if (this.isSet) await command(this.directUrl, { replSetInitiate });
    await this.command({ ping: 1 });
  }

  /** Leads to the first server, whatever its role is. */
  get directUrl(): string {
    return `mongodb://127.0.0.1:${this.ports[0]}/app?directConnection=true`;
  }

  /** Names the database `app`. On a busy machine, the default `localThresholdMS` would make the driver use only one router. */
  get url(): string {
    return `mongodb://${this.ports.map((port) => `127.0.0.1:${port}`).join()}/app${this.isSet ? '?replicaSet=rs0' : '?localThresholdMS=5000'}`;
  }

  /** Waits for a primary, and runs an administrative command on it. */
  command(document: Document): Promise<Document> {
    return command(this.url, document);
  }

  /** Makes the primary hand over to another member, without waiting for the election. */
  async stepDown(): Promise<void> {
    await this.command({ replSetStepDown: 60, secondaryCatchUpPeriodSecs: 50 });
  }

  async killPrimary(): Promise<void> {
    const { me } = await this.command({ hello: 1 });
    await endServer(this.servers[this.ports.findIndex((port) => me === `127.0.0.1:${port}`)] as ChildProcess, 'SIGKILL');
  }

  /** Kills all servers, and starts them again with the same ports and data. */
  async restart(whileDown?: () => Promise<unknown>): Promise<void> {
    await this.kill();
    try {
      await whileDown?.();
    } finally {
      await this.launch();
      await this.command({ ping: 1 });
    }
  }

  async stop(): Promise<void> {
    await this.kill();
    await rm(this.folder, { recursive: true, force: true });
  }

  private kill(): Promise<unknown> {
    return Promise.all(this.servers.map((server) => endServer(server, 'SIGKILL')));
  }

  private async launch(): Promise<void> {
    const flags = this.isSet ? ['--replSet=rs0', '--oplogSize=100'] : [];
    this.servers = await Promise.all(this.ports.map((port) => this.launchOne('mongod', port, flags)));
  }

  private async launchOne(program: 'mongod' | 'mongos', port: number, flags: readonly string[]): Promise<ChildProcess> {
    const data = join(this.folder, String(port));
    await mkdir(data, { recursive: true });
    const parameters = ['enableTestCommands=1', 'diagnosticDataCollectionEnabled=false'].flatMap((one) => ['--setParameter', one]);
    const storage = program === 'mongod' ? [`--dbpath=${data}`, '--wiredTigerCacheSizeGB=0.5'] : [];
    const all = ['--bind_ip=127.0.0.1', `--port=${port}`, '--nounixsocket', '--quiet', ...parameters, ...storage, ...flags];
    return launchServer(
      tethered(join(await installedServer('mongodb', process.env.MONGODB_VERSION), program), all),
      data,
      'Waiting for connections',
      'stdout',
    );
  }
}
