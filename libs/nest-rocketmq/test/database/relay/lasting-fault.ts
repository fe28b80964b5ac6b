// Two relays and two brokers in simulated time. One part stays broken while messages are added, and is repaired only at the end.
import { SendFailed } from 'rocketmq-core/client';
import { FakeClock, SeededRandom } from 'rocketmq-core/internal/testing';
import { OutboxRelay } from '../../../src/database/outbox/relay-loop.js';
import type { BatchStore } from '../../../src/database/outbox/relay-store.js';
import type { RelayedMessage, RelayTransport } from '../../../src/database/outbox/row-sender.js';
import { SimulatedTable } from './simulated-table.js';

export const FAULTS = ['a silent broker', 'a dead broker', 'a slow broker', 'a missing topic', 'a refused topic', 'a bad message'] as const;
const [TIMEOUT_MS, LOAD_MS, LEARNING_MS, KEYS] = [3000, 25_000, 8000, 24];

interface Scenario {
  readonly fault: (typeof FAULTS)[number];
  readonly seed: number;
  /** How many of the two relays let their store select the due rows, as a custom store does. */
  readonly customStores?: number;
  /** Whether batches are rolled back, and responses are lost, at random. */
  readonly isRough?: boolean;
  readonly hidesWriters?: boolean;
  readonly hasWaitingSends?: boolean;
}

interface Added {
  readonly previous: Added | undefined;
  /** Whether neither the message nor an earlier one with its key needs the broken part. */
  readonly isHealthy: boolean;
  readonly hasKey: boolean;
  committedMs?: number;
  storedMs?: number;
}

const brokerOf = (key: string) => (Number(key) % 2 === 0 ? 'a' : 'b');

export class LastingFault {
  private readonly clock = new FakeClock();
  private readonly table = new SimulatedTable(this.clock);
  private readonly random: SeededRandom;
  private readonly added: Added[] = [];
  private readonly lastOfKey = new Map<string | undefined, Added>();
  private readonly counts = { overtaken: 0, duplicates: 0, warnings: 0, failedRequests: 0 };
  private isBroken = true;

  constructor(private readonly scenario: Scenario) {
    this.random = new SeededRandom(scenario.seed);
    this.table.hidesWriters = scenario.hidesWriters === true;
    this.table.rollsBack = () => this.isUnlucky();
  }

  private async runLoad() {
    const { clock, random, table } = this;
    const processes = [0, 1].map((at) => this.startRelay(at < (this.scenario.customStores ?? 0)));
    while (clock.monotonic() < LOAD_MS) {
      if (clock.monotonic() < LEARNING_MS) table.rowsRead = this.counts.failedRequests = 0;
      const key = random.below(5) === 0 ? undefined : random.below(KEYS);
      const topic = (key ?? 0) < 6 && random.below(3) === 0 ? 'mails' : 'orders';
      const isLate = clock.monotonic() > 3000 && random.below(20) === 0;
      this.add(topic, key?.toString(), isLate ? random.below(5000) : 0, processes[random.below(2)]?.store);
      await clock.advance(random.below(3) * random.below(120));
    }
    return processes;
  }

  async run() {
    const { clock, table, added } = this;
    const backlog = this.scenario.fault === 'a bad message' ? 0 : 1500;
    for (let at = 0; at < backlog; at += 1) this.add('mails', String(1001 + 2 * at), 0);
    const processes = await this.runLoad();
    const measured = added.filter(({ isHealthy, committedMs = 0 }) => isHealthy && committedMs > LEARNING_MS);
    const late = measured.filter(({ storedMs = clock.monotonic(), committedMs = 0 }) => storedMs - committedMs > 1500);
    const during = { late: late.filter(({ hasKey }) => hasKey).length, lateWithoutKey: late.filter(({ hasKey }) => !hasKey).length };
    const { rowsRead } = table;
    const { failedRequests } = this.counts;
    this.isBroken = false;
    for (let second = 0; second < 70 && table.rows.size > 0; second += 1) await clock.advance(1000);
    await Promise.all([...processes.map(({ relay }) => relay.stop()), clock.advance(10_000)]);
    const unsent = added.filter(({ storedMs }) => storedMs === undefined).length;
    return { ...this.counts, ...during, rowsRead, failedRequests, unsent, left: table.rows.size, timers: clock.timerCount };
  }

  private isUnlucky(): boolean {
    return this.scenario.isRough === true && this.isBroken && this.random.below(60) === 0;
  }

  private isAffected(id: number, topic: string, broker: string): boolean {
    const { fault } = this.scenario;
    if (fault === 'a bad message') return id === 5;
    return fault.endsWith('broker') ? broker === 'b' : topic === 'mails';
  }

  /** A transaction holds the lock on its key until it commits. Another one with that key follows a late commit at once. */
  private add(topic: string, key: string | undefined, commitInMs: number, store?: BatchStore): void {
    const previous = this.lastOfKey.get(key);
    if (previous !== undefined && previous.committedMs === undefined) return;
    const id = this.added.length;
    const isHealthy = previous?.isHealthy !== false && !this.isAffected(id, topic, brokerOf(key ?? '0'));
    const message: Added = { previous, isHealthy, hasKey: key !== undefined };
    this.added.push(message);
    if (key !== undefined) this.lastOfKey.set(key, message);
    const commitRow = this.table.insert({ id: String(id), topic, orderingKey: key, body: Buffer.from(String(id)), attributes: {} });
    const commit = () => {
      commitRow();
      message.committedMs = this.clock.monotonic();
      if (commitInMs > 0) this.add('orders', key, 0);
      store?.events.emit('commit');
    };
    if (commitInMs === 0) commit();
    else this.clock.after(commitInMs, commit);
  }

  private startRelay(isCustom: boolean) {
    const transport: RelayTransport = {
      send: (one, broker) => this.request([one], broker),
      sendTogether: (run, broker) => this.request(run, broker),
      canBatch: () => !isCustom,
      brokersOf: (topic, key) => {
        if (this.isBroken && this.scenario.fault === 'a missing topic' && topic === 'mails') return [];
        return key === undefined ? ['a', 'b'] : [brokerOf(key), 'a', 'b'];
      },
    };
    const logger = { log: (level: string) => void (this.counts.warnings += level === 'warn' ? 1 : 0) };
    const store = this.table.store(isCustom);
    const options = { batchSize: 30 + this.random.below(170) };
    // Sends wait for the last rows of some keys, which therefore leave out of turn.
    const lastOfKeys = () => new Map([...this.table.rows.values()].map(({ message, position }) => [message.orderingKey, position]));
    const positions = () => [...lastOfKeys()].flatMap(([key, position]) => (Number(key) < KEYS / 2 ? position : []));
    const awaited = this.scenario.hasWaitingSends === true ? { positions, forget: () => undefined } : undefined;
    const relay = new OutboxRelay({ store, transport, logger, clock: this.clock, options, awaited });
    relay.start();
    return { relay, store };
  }

  private async request(run: readonly Pick<RelayedMessage, 'message' | 'shardingKey'>[], preferred?: string): Promise<void> {
    const brokerName = preferred ?? brokerOf(run[0]?.shardingKey ?? String(this.random.below(2)));
    const isAffected = run.some(({ message }) => this.isAffected(Number(String(message.body)), message.topic, brokerName));
    const fault = this.isBroken && isAffected ? this.scenario.fault : '';
    const durations: Record<string, number> = { 'a silent broker': TIMEOUT_MS, 'a slow broker': TIMEOUT_MS - 200 };
    await new Promise<void>((resolve) => this.clock.after(durations[fault] ?? 1 + this.random.below(5), resolve));
    if (fault === '' || fault === 'a slow broker') {
      for (const { message } of run) this.store(this.added[Number(String(message.body))]);
      if (!this.isUnlucky()) return;
    }
    this.counts.failedRequests += 1;
    const reason = fault === 'a refused topic' || fault === 'a bad message' ? 'refused' : 'timeout';
    throw new SendFailed(fault, { reason, outcome: 'unknown', attempts: 1, brokerName });
  }

  private store(message: Added | undefined): void {
    if (message === undefined) throw new Error('the relay has sent a message that was never added');
    if (message.storedMs !== undefined) this.counts.duplicates += 1;
    if (message.previous !== undefined && message.previous.storedMs === undefined) this.counts.overtaken += 1;
    message.storedMs ??= this.clock.monotonic();
  }
}
