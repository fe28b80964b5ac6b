import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { sizes } from '../../../../rocketmq-core/test/kit/sizes.js';
import { RocketMQConnection, type DatabaseDialect } from '../../../src/index.js';
import { Cluster } from '../../kit/cluster.js';
import type { FeatureCluster } from '../../features/feature-world.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { numbers } from '../database/service.js';
import { FAULTS, Ledger, type Fault } from './ledger.js';

/** Checks come 60 times as often as by default, so the broker allows 60 times as many. */
export const ledgerConf = {
  transactionTimeOut: 500,
  transactionCheckInterval: 500,
  transactionCheckMax: 900,
  messageDelayLevel: '1s 1s 1s',
};
export const LOCK_LIVE_MS = 4000;
/** For a busy machine. A ledger that no longer moves fails much sooner. */
export const LEDGER_TIMEOUT_MS = 45 * 60_000;
export const BALANCED = { duplicates: 0, wrongBalances: [], outOfOrder: [], falseAlarms: [], lossesFound: 1 };

/** A mistake in the compiled library, and the fault that must reveal it. */
interface Planted {
  readonly file: string;
  readonly right: RegExp;
  readonly wrong: string;
  readonly fault: Fault;
}

interface LedgerOptions {
  readonly startCluster?: () => Promise<FeatureCluster>;
  readonly planted?: Planted;
  readonly stallsUntil?: string;
  readonly child?: 'ledger-child' | 'ledger-typeorm-child';
}

async function plant(folder: string, { file, right, wrong }: Planted): Promise<void> {
  const path = join(folder, 'nest/src', file);
  const code = await readFile(path, 'utf8');
  if (!right.test(code)) throw new Error(`${file} no longer contains ${String(right)}`);
  await writeFile(path, code.replace(right, wrong));
}

async function createTopics(namesrvAddr: string): Promise<void> {
  const connection = new RocketMQConnection('ledger', { namesrvAddr });
  const { topics } = (await connection.start()).admin();
  // With its retry topic in place, the group need not wait for the next refresh of the routes.
  for (const topic of ['debited', 'cleared', '%RETRY%clearing']) {
    const queues = topic.startsWith('%') ? 1 : 8;
    await topics.createOrUpdate({ topic, readQueueNums: queues, writeQueueNums: queues });
    await eventually(`the route of ${topic}`, () => topics.route(topic), Boolean);
  }
  await connection.close();
}

const ourCluster = () => Cluster.start({ broker: { ...ledgerConf, rebalanceLockMaxLiveTime: LOCK_LIVE_MS } });

/** Runs the ledger on new servers. @returns its audit */
export async function runLedger(
  dialect: DatabaseDialect,
  { startCluster = ourCluster, planted, stallsUntil, child = 'ledger-child' }: LedgerOptions = {},
) {
  Logger.overrideLogger(false);
  const folder = await mkdtemp(join(tmpdir(), 'ledger-'));
  const [program = ''] = await compileNest(
    folder,
    [child, 'ledger/run-bank', 'ledger/transfers'].map((name) => `test/services/${name}`),
  );
  const [server, cluster] = await Promise.all([dialect === 'mysql' ? MySql.start() : Postgres.start(), startCluster()]);
  const { namesrvAddr } = cluster;
  const ledger = new Ledger({ dialect, server, namesrvAddr, program, stallsUntil, patienceMs: planted === undefined ? 90_000 : 25_000 });
  try {
    await createTopics(namesrvAddr);
    if (planted === undefined) {
      const faults = numbers(sizes.ledgerRounds).flatMap(() => FAULTS);
      await ledger.run(faults, 2 * Math.ceil(sizes.ledgerTransfers / faults.length / 2));
    } else {
      await plant(folder, planted);
      await ledger.run([planted.fault], 100);
    }
    const books = { ...(await ledger.audit()), falseAlarms: ledger.missing() };
    return { ...books, lossesFound: await ledger.loseOneKey() };
  } finally {
    await ledger.close();
    await Promise.all([server.stop(), cluster.stop(), rm(folder, { recursive: true, force: true })]);
  }
}
