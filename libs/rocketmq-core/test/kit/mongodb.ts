import { execFile, type ChildProcess } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { MongoClient, type Document } from 'mongodb';
import { freeListenPort } from '../../testing/free-ports.js';
import { endServer, launchServer } from './database-process.js';
import { tethered } from './tethered.js';

/** Debian has no MongoDB. With the lock, a second worker waits for the installation of the first one. */
async function installed(): Promise<string> {
  const home = process.env.MONGODB_HOME ?? resolve('.cache/mongodb');
  const install = 'test -x "$0/bin/mongod" || micromamba create -q -y -p "$0" -c conda-forge mongodb=8.3';
  await mkdir('.cache', { recursive: true });
  await promisify(execFile)('flock', ['.cache/mongodb.lock', 'sh', '-c', install, home]);
  return join(home, 'bin/mongod');
}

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

  /** @param members the size of the replica set */
  static async start(members: Members = 1): Promise<MongoDb> {
    const mongo = await MongoDb.startUninitiated(members);
    await mongo.initiate();
    return mongo;
  }

  static async startUninitiated(members: Members = 1): Promise<MongoDb> {
    const ports = await Promise.all(Array.from({ length: members === 3 ? 3 : 1 }, freeListenPort));
    const mongo = new MongoDb(ports, members !== 'standalone', await mkdtemp(join(tmpdir(), 'mongodb-')));
    await mongo.launch();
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

  /** Names the database `app`. */
  get url(): string {
    return `mongodb://${this.ports.map((port) => `127.0.0.1:${port}`).join()}/app${this.isSet ? '?replicaSet=rs0' : ''}`;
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
    const program = await installed();
    const parameters = ['enableTestCommands=1', 'diagnosticDataCollectionEnabled=false'].flatMap((one) => ['--setParameter', one]);
    const common = ['--bind_ip=127.0.0.1', '--nounixsocket', '--quiet', '--wiredTigerCacheSizeGB=0.5', ...parameters];
    const launchOne = async (port: number) => {
      const data = join(this.folder, String(port));
      await mkdir(data, { recursive: true });
      const own = [`--port=${port}`, `--dbpath=${data}`, ...(this.isSet ? ['--replSet=rs0', '--oplogSize=100'] : [])];
      return launchServer(tethered(program, [...common, ...own]), data, 'Waiting for connections', 'stdout');
    };
    this.servers = await Promise.all(this.ports.map(launchOne));
  }
}
