// Runs the commands and statements of the manual's recovery page. Each procedure continues with the services that the previous one has left.
import { Ack, Retry } from 'nest-rocketmq';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../../libs/rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../libs/rocketmq-core/test/kit/postgres.js';
import { jsonRows, runLine } from '../cli/terminal.js';
import { ChainService, type Order, type Release } from './order-chain.js';

export interface RecoveryCluster {
  readonly namesrvAddr: string;
  moveNameServer(): Promise<void>;
  /** Stops the broker and deletes its store, and starts it again after the restore. */
  loseStore?(restore: () => Promise<unknown>): Promise<void>;
  stop(): Promise<unknown>;
}

const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  eventually(what, async () => holds(), Boolean, { timeoutMs: 90_000, pauseMs: 100 });

/** @param start starts a cluster. Our broker, which has backups, keeps its store in `store` below the folder */
export function recoveryProcedures(
  dialect: 'postgres' | 'mysql',
  start: (folder: string) => Promise<RecoveryCluster>,
  isOurBroker: boolean,
): void {
  let [page, folder] = ['', ''];
  let cluster: RecoveryCluster;
  let server: Postgres | MySql;
  let ordering: ChainService, billing: ChainService, shipping: ChainService;
  let billingRelease: Release = {};
  const orders: number[] = [];
  const all = () => [ordering, billing, shipping];

  function blocksOf(heading: string, language: string): string[] {
    const section = page.split(/^## /m).find((text) => text.startsWith(heading)) ?? '';
    const blocks = [...section.matchAll(new RegExp(`\`\`\`${language}\\n([^\`]*)`, 'g'))].map(([, code = '']) => code.trim());
    expect(blocks).not.toEqual([]);
    return blocks;
  }

  /** @returns what the commands have printed */
  async function run(commands = ''): Promise<string> {
    let printed = '';
    for (const line of commands.split('\n')) {
      const words = line
        .replace(/^ *rocketmq /, '')
        .replace('new:9876', cluster.namesrvAddr)
        .replaceAll(/\/(backups|data)\b/g, folder);
      const result = await runLine(words, { env: { NAMESRV_ADDR: cluster.namesrvAddr } });
      expect(result).toEqual({ ...result, code: 0 });
      printed += result.stdout + result.stderr;
    }
    return printed;
  }

  async function place(count: number, shardingKey?: string): Promise<void> {
    for (let placed = 0; placed < count; placed += 1) await ordering.place({ id: orders.push(orders.length + 1) }, shardingKey);
  }

  const deploy = (service: ChainService, release?: Release) =>
    service.deploy(cluster.namesrvAddr, { ...(service === billing && billingRelease), ...release });

  async function expectEachOrderOnce(): Promise<void> {
    for (const service of all()) {
      await until('all orders', async () => new Set(await service.idsIn('effects')).size === orders.length);
      await until('the end of the backlog', () => service.isIdle());
    }
    for (const service of all()) expect(await service.idsIn('effects')).toEqual(orders);
  }

  /** The topic has one queue. @returns the orders by their first appearance in it */
  async function storedOrders(): Promise<number[]> {
    const rows = await jsonRows('printMsg -t orders', { env: { NAMESRV_ADDR: cluster.namesrvAddr } });
    return [...new Set(rows.map(({ body }) => (JSON.parse(body as string) as Order).id))];
  }

  beforeAll(async () => {
    const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 16);
    page = (await readFile('docs/operations/recovery.md', 'utf8')).replaceAll('2026-03-01T08:00', yesterday);
    folder = await mkdtemp(join(tmpdir(), 'recovery-'));
    [cluster, server] = await Promise.all([start(folder), dialect === 'mysql' ? MySql.start() : Postgres.start()]);
    ordering = await ChainService.create(server.url, 'ordering', { to: 'orders' });
    billing = await ChainService.create(server.url, 'billing', { from: 'orders', to: 'payments' });
    shipping = await ChainService.create(server.url, 'shipping', { from: 'payments' });
    await run('updateTopic -t orders -r 1 -w 1\nupdateTopic -t payments -r 1 -w 1');
    for (const service of all()) await deploy(service);
    await place(2);
    await expectEachOrderOnce();
  });

  beforeEach(() => {
    for (const { skipped } of all()) skipped.length = 0;
  });

  afterAll(async () => {
    for (const service of all()) await service.stop().then(() => service.pool.end());
    await Promise.all([cluster.stop(), server.stop()]);
    await rm(folder, { recursive: true, force: true });
  });

  it('repeats the lost charges after the database was restored, and ships nothing twice', async () => {
    const restore = await billing.backUp();
    await place(3);
    await expectEachOrderOnce();
    await billing.stop();
    await restore();
    await run(blocksOf('The database was restored', 'sh')[0]);
    await deploy(billing);
    await expectEachOrderOnce();
    expect(billing.skipped).toEqual([false, false]);
    expect(shipping.skipped).toEqual([true, true, true]);
  });

  if (isOurBroker)
    it('sends the lost messages before the waiting ones after the broker was restored', async () => {
      await run('backup --to /backups/monday');
      await shipping.stop();
      await place(3);
      for (const service of [ordering, billing]) await until('the lost messages', () => service.isIdle());
      await deploy(ordering, { relay: false });
      await place(2);
      for (const service of all()) await service.stop();
      await cluster.loseStore?.(() => run(blocksOf('The broker was restored', 'sh')[0]));
      const statement = blocksOf('The broker was restored', 'sql')[dialect === 'postgres' ? 0 : 1] ?? '';
      // An operator may run the statement twice.
      for (const { pool } of [...all(), ...all()]) await pool.query(statement);
      for (const service of all()) await deploy(service);
      await expectEachOrderOnce();
      expect(await storedOrders()).toEqual(orders);
    });

  it('handles messages again after a bug fix, and ships only the orders that were missing', async () => {
    await deploy(billing, { before: ({ id }) => (id % 2 === 0 ? Ack : undefined) });
    await place(4);
    for (const service of all()) await until('the faulty release', () => service.isIdle());
    expect(blocksOf('Handle messages again', 'js')).toEqual(['@Idempotent({ revision: 1 })']);
    await billing.stop();
    await run(blocksOf('Handle messages again', 'sh')[0]);
    billingRelease = { idempotent: { revision: 1 } };
    await deploy(billing, { before: async ({ id }) => void (await billing.pool.query(`DELETE FROM effects WHERE id = ${id}`)) });
    await expectEachOrderOnce();
    expect(shipping.skipped).toHaveLength(orders.length - 2);
  });

  it('renames a group that has retries', async () => {
    await deploy(billing, { before: ({ id }) => (id % 2 === 0 ? Retry({ delayMs: 5000 }) : undefined) });
    await place(4);
    for (const service of all()) await until('the first attempts', () => service.isIdle());
    await billing.stop();
    const [copy, reset, remove, removeOnApache] = blocksOf('Rename a group', 'sh');
    expect(await run(copy)).toContain('retries: 2, dead letters: 0');
    await deploy(billing);
    await expectEachOrderOnce();
    await billing.stop();
    await place(2);
    expect(await run(copy)).not.toMatch(/retries: [1-9]/);
    await run(reset);
    expect(blocksOf('Rename a group', 'js')[0]).toContain("keyGroup: 'billing'");
    billingRelease = { group: 'invoicing', idempotent: { ...billingRelease.idempotent, keyGroup: 'billing' } };
    await deploy(billing);
    await expectEachOrderOnce();
    await run(isOurBroker ? remove : removeOnApache);
  });

  it('keeps the order of a key when the name server moves, even if the alias is set late', async () => {
    const namesrvAliases = cluster.namesrvAddr;
    await deploy(ordering, { relay: false });
    await place(2);
    for (const service of all()) await service.stop();
    await cluster.moveNameServer();
    expect(await run(blocksOf('Move the name servers', 'sh')[0])).toContain('DefaultCluster');
    for (const service of all()) await deploy(service, { relay: { batchSize: 2 } });
    await place(2);
    await place(1, 'another customer');
    await until('the order with another key', async () => (await shipping.idsIn('effects')).includes(orders.length));
    await deploy(ordering, { relay: { namesrvAliases } });
    await expectEachOrderOnce();
    expect((await storedOrders()).slice(-5)).toEqual([orders.length, ...orders.slice(-5, -1)]);
  });
}
