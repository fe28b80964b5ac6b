// Clients whose connections the watchdog cannot see, each with the remedy that the manual gives for it.
import { once } from 'node:events';
import { connect, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline, type Duplex } from 'node:stream';
import type pg from 'pg';
import type * as TypeOrm from 'typeorm';
import { pgAdapter, prismaAdapter, typeOrmAdapter, type DatabaseAdapter, type DatabaseDialect } from '../../../src/index.js';
import { installed } from '../database/installed.js';
import type { Library, OpenLibrary } from '../database/libraries.js';
import { nodeRequire } from '../../kit/node-require.js';
import { runOn, type Run } from '../database/ordinary-code.js';
import { prismaClient } from '../database/prisma.js';

interface Ws {
  readonly WebSocketServer: new (options: object) => Server;
  createWebSocketStream(socket: unknown): Duplex;
}

const requireDrivers = async () => nodeRequire(join(await installed('unwatched-drivers'), 'package.json'));

/** The failover matrix uses only these members. */
const libraryOf = (adapter: DatabaseAdapter<unknown>, run: Run, close: () => Promise<void>) =>
  ({ adapter, ordinary: { run }, close }) as Library;

const prismaConnectedEarly: OpenLibrary = async (dialect, url) => {
  const client = await prismaClient(dialect, url);
  await client.$queryRawUnsafe('SELECT 1');
  const adapter = prismaAdapter(client, { dialect });
  expect(adapter.watchedPool?.()).toBeUndefined();
  await client.$disconnect();
  return libraryOf(
    adapter,
    (text) => client.$executeRawUnsafe(text),
    () => client.$disconnect(),
  );
};

/** TypeORM 0.3 prefers the package `mysql` if both are installed. */
const typeOrmBesideMysql: OpenLibrary = async (_, url) => {
  const load = await requireDrivers();
  const { DataSource } = load('typeorm') as typeof TypeOrm;
  expect(Reflect.get(new DataSource({ type: 'mysql', url }).driver, 'mysql')).toBe(load('mysql'));
  const remedy = { connectorPackage: 'mysql2' };
  const source = await new DataSource({ type: 'mysql', url, ...remedy }).initialize();
  return libraryOf(typeOrmAdapter<TypeOrm.EntityManager>(source), runOn(source), () => source.destroy());
};

const WEB_SOCKET_LIMITS = {
  connectionTimeoutMillis: 10_000,
  statement_timeout: 10_000,
  query_timeout: 15_000,
  idle_in_transaction_session_timeout: 20_000,
  maxLifetimeSeconds: 30,
};

/** Neon's driver, behind a bridge on loopback from WebSockets to the proxy. */
const webSocket: OpenLibrary = async (_, url) => {
  const load = await requireDrivers();
  const [ws, neon] = [load('ws') as Ws, load('@neondatabase/serverless') as typeof pg & { neonConfig: object }];
  const bridge = new ws.WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket) => {
    const stream = ws.createWebSocketStream(socket);
    pipeline(stream, connect(Number(new URL(url).port), '127.0.0.1'), stream, () => stream.destroy());
  });
  await once(bridge, 'listening');
  const address = `127.0.0.1:${(bridge.address() as AddressInfo).port}`;
  Object.assign(neon.neonConfig, { webSocketConstructor: ws, wsProxy: () => address, useSecureWebSocket: false, pipelineConnect: false });
  const pool = new neon.Pool({ connectionString: url, ...WEB_SOCKET_LIMITS });
  return libraryOf(pgAdapter(pool), runOn(pool), () => pool.end().finally(() => bridge.close()));
};

export const remediesOn = (dialect: DatabaseDialect): [string, OpenLibrary][] =>
  Object.entries({ prismaConnectedEarly, ...(dialect === 'mysql' ? { typeOrmBesideMysql } : { webSocket }) });
