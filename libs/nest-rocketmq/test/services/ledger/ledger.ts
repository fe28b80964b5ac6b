// Two processes move money through a transactional send, an idempotent listener, the outbox and an ordered idempotent listener, under faults.
import { setTimeout } from 'node:timers/promises';
import { eventually } from 'rocketmq-core/internal/testing';
import { databaseSchema, type DatabaseDialect } from '../../../src/index.js';
import { driver, type Library } from '../database/libraries.js';
import { execute, numbers, select } from '../database/service.js';
import type { DatabaseServer } from '../database/world.js';
import { BankProcess } from './bank-process.js';
import { ACCOUNTS, transferOf } from './transfers.js';

export const FAULTS = ['stall', 'killRelay', 'cutConnections', 'restartDatabase', 'killProcess', 'deploy'] as const;
export type Fault = (typeof FAULTS)[number];

interface LedgerParts {
  readonly dialect: DatabaseDialect;
  readonly server: DatabaseServer;
  readonly namesrvAddr: string;
  readonly program: string;
  /** After this time without a debit or credit, the ledger counts as stuck. */
  readonly patienceMs: number;
  /** A stall does not end before a process has printed this text, however busy the machine is. */
  readonly stallsUntil?: string;
}

/** Long enough for several rounds of checks. */
const STALL_SECONDS = 3;
const BLOCKED_DEBITS = {
  postgres: `SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE '%accounts%'`,
  mysql: `SELECT id FROM information_schema.processlist WHERE info LIKE '%accounts%' AND id <> connection_id()`,
};
/** Each look counts all rows, and must leave the processors to the transfers. */
const pollMsFor = (transfers: number) => 20 + transfers / 40;

export class Ledger {
  private readonly library: Library;
  private processes: BankProcess[] = [];
  private total = 0;

  constructor(private readonly parts: LedgerParts) {
    this.library = driver(parts.dialect, parts.server.url);
  }

  /** @param count transfers for each fault; even */
  async run(faults: readonly Fault[], count: number): Promise<void> {
    const { dialect, program, server, namesrvAddr } = this.parts;
    await execute(
      this.library,
      ...databaseSchema(dialect),
      'CREATE TABLE accounts (id int PRIMARY KEY, balance int, cleared int)',
      'CREATE TABLE transfers (id int PRIMARY KEY)',
      'CREATE TABLE credits (place serial, id int, turn int)',
      ...numbers(ACCOUNTS).map((id) => `INSERT INTO accounts VALUES (${id}, 0, 0)`),
    );
    this.processes = ['0', '1'].map((half) => new BankProcess(program, [server.url, namesrvAddr, half]));
    for (const fault of faults) {
      await eventually(() => this.processes.every((one) => one.isReady || one.hasCrashed));
      await this[fault](count);
      await this.until('all debits', async () => (await this.count('transfers')) === this.total);
    }
    await this.until('all credits', async () => (await this.count('credits')) === this.total);
    await this.until('an empty outbox', async () => (await this.count('rocketmq_outbox')) === 0);
    // The first report of each process may have been measured earlier.
    for (const one of this.processes) one.idleReports = 0;
    await this.until('the last duplicates', () => this.processes.every(({ idleReports }) => idleReports >= 2));
  }

  /** What is wrong in the books. */
  async audit() {
    const credits = await select<{ id: number; turn: number }>(this.library, 'SELECT id, turn FROM credits ORDER BY place');
    const accounts = await select<{ id: number; balance: number }>(this.library, 'SELECT id, balance FROM accounts');
    const transfers = numbers(this.total).map(transferOf);
    const sum = (side: 'from' | 'to', id: number) => transfers.reduce((all, one) => all + (one[side] === id ? one.amount : 0), 0);
    const isInOrder = (account: number) =>
      credits.filter(({ id }) => transferOf(id).to === account).every(({ turn }, at) => turn === at + 1);
    return {
      duplicates: credits.length - this.total,
      wrongBalances: accounts.filter(({ id, balance }) => balance !== sum('to', id) - sum('from', id)),
      outOfOrder: numbers(ACCOUNTS).filter((id) => !isInOrder(id)),
    };
  }

  /** The messages that the audits of the processes have reported as missing so far. */
  missing(): string[] {
    return this.processes.flatMap(({ audits }) => audits.flatMap(({ missing }) => missing));
  }

  /** Deletes the key of one message, as a lost commit would. @returns how many messages the audits then report as missing */
  async loseOneKey(): Promise<number> {
    const first = `(consumer_group, message_key) = (SELECT consumer_group, message_key FROM rocketmq_idempotency LIMIT 1)`;
    await execute(this.library, `DELETE FROM rocketmq_idempotency ${this.parts.dialect === 'mysql' ? 'LIMIT 1' : `WHERE ${first}`}`);
    const hasFound = ({ audits }: BankProcess) => audits.some(({ complete, missing }) => complete && missing.length > 0);
    await this.until('the finding of an audit', () => this.processes.every(hasFound));
    return new Set(this.missing()).size;
  }

  async close(): Promise<void> {
    await Promise.all(this.processes.map((one) => one.stop()));
    await this.library.close();
  }

  private async stall(count: number): Promise<void> {
    const { adapter } = this.library;
    await adapter.transaction(async (tx) => {
      await adapter.query(tx, 'SELECT id FROM accounts FOR UPDATE', []);
      this.order(count);
      // On a busy machine, the processes may need longer than the stall to begin their first transactions.
      await this.until('a blocked debit', async () => (await select(this.library, BLOCKED_DEBITS[this.parts.dialect])).length > 0);
      await adapter.query(tx, `SELECT ${adapter.dialect === 'mysql' ? 'sleep' : 'pg_sleep'}(${STALL_SECONDS})`, []);
      await this.until('the end of the stall', () => this.processes.some(({ log }) => log.includes(this.parts.stallsUntil ?? '')));
    });
  }

  private async killRelay(count: number): Promise<void> {
    const kills = () => this.processes.reduce((sum, one) => sum + one.kills, 0);
    const before = kills();
    for (const one of this.processes) one.send('die in the relay');
    this.order(count);
    await this.until('the death of a relay', () => kills() > before);
  }

  private async cutConnections(count: number): Promise<void> {
    await this.begin(count);
    if (this.parts.dialect === 'postgres')
      return execute(
        this.library,
        `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'postgres' AND pid <> pg_backend_pid()`,
      );
    const others = `SELECT id AS id FROM information_schema.processlist WHERE db = 'app' AND id <> connection_id()`;
    // A connection may have ended meanwhile.
    for (const { id } of await select<{ id: number }>(this.library, others))
      await execute(this.library, `KILL ${id}`).catch(() => undefined);
  }

  private async restartDatabase(count: number): Promise<void> {
    await this.begin(count);
    await this.parts.server.restart();
  }

  private async killProcess(count: number): Promise<void> {
    await this.begin(count);
    this.processes.reverse()[0]?.kill();
  }

  /** Replaces one process after the other. */
  private async deploy(count: number): Promise<void> {
    await this.begin(count);
    for (const one of this.processes) {
      const { kills } = one;
      one.send('shut down');
      await this.until('the next process', () => one.kills > kills && one.isReady);
    }
  }

  private order(count: number): void {
    for (const one of this.processes) one.send({ start: this.total, end: this.total + count });
    this.total += count;
  }

  /** Resolves while the transfers are under way. */
  private async begin(count: number): Promise<void> {
    const some = this.total + count / 10;
    this.order(count);
    await this.until('the first debits', async () => (await this.count('transfers')) >= some);
  }

  private async count(table: string): Promise<number> {
    return Number((await select<{ total: unknown }>(this.library, `SELECT count(DISTINCT id) AS total FROM ${table}`))[0]?.total);
  }

  /** Waits as long as the ledger moves. */
  private async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const look = async () => ((await holds()) ? 'done' : `${await this.count('transfers')} debits, ${await this.count('credits')} credits`);
    try {
      const patience = { timeoutMs: this.parts.patienceMs, pauseMs: pollMsFor(this.total) };
      for (let seen = ''; seen !== 'done'; await setTimeout(patience.pauseMs))
        seen = await eventually(what, look, (now) => now !== seen, patience);
    } catch (cause) {
      throw new Error(`the ledger is stuck: ${String(cause)}\n${this.processes.map(({ log }) => log).join('\n')}`, { cause });
    }
  }
}
