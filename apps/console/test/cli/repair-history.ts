// One history of the search for harmful repairs: a group loses some effects among backlogs, blocked keys, dead letters and resends.
import { AsyncLocalStorage } from 'node:async_hooks';
import type { INestApplicationContext } from '@nestjs/common';
import {
  type AuditReport,
  type IdempotencyEntry,
  Reject,
  Retry,
  RocketMQConnection,
  RocketMQDeadLetters,
  RocketMQListenerRegistry,
} from 'nest-rocketmq';
import type { RocketMQTesting } from 'nest-rocketmq/testing';
import { eventually, SeededRandom } from 'rocketmq-core/internal/testing';

const STEPS = 12;
const RETRY_MS = 20_000;
const ROUNDS_MAX = 3;

export type Repair = (history: RepairHistory, report: AuditReport) => Promise<unknown>;

/** A database that commits each charge together with its key, and that can lose commits. */
class Ledger {
  readonly commits = new Map<string, readonly string[]>();
  private readonly running = new Set<string>();
  private readonly transaction = new AsyncLocalStorage<string[]>();

  get charges(): string[] {
    return [...this.commits.values()].flat();
  }

  charge(id: string): void {
    this.transaction.getStore()!.push(id);
  }

  async run({ key }: IdempotencyEntry, work: () => Promise<void>) {
    if (this.commits.has(key)) return 'done';
    if (this.running.has(key)) return 'in progress';
    const charges: string[] = [];
    this.running.add(key);
    await this.transaction.run(charges, work).finally(() => this.running.delete(key));
    this.commits.set(key, charges);
    return 'ran';
  }

  /** An audit reads only the stores that have this method. */
  claimBatch(): Promise<void> {
    return Promise.reject(new Error('no listener of the search takes batches'));
  }

  readKeys(_group: string, keys: readonly string[]) {
    return Promise.resolve(new Map(keys.flatMap((key) => (this.commits.has(key) ? [[key, undefined] as const] : []))));
  }
}

/** The group charges orders with an idempotent listener, and pays refunds with one that is not. */
export class RepairHistory {
  readonly registry: RocketMQListenerRegistry;
  readonly connection: RocketMQConnection;
  readonly group: string;
  private readonly topics: { readonly order: string; readonly refund: string };
  private readonly orderly: boolean;
  private readonly random: SeededRandom;
  private readonly since: Date;
  private readonly ledger = new Ledger();
  private readonly refunds: string[] = [];
  private readonly sent: string[] = [];
  private readonly seen = new Set<string>();
  private readonly troubles = new Map<string, 'blocked' | 'dead'>();
  /** The messages that the history has deprived of their effect on purpose. */
  private readonly lost = new Set<string>();
  /** They are kept, because `eventually` repeats a step that has thrown. */
  private readonly faults: string[] = [];

  constructor(
    private readonly app: INestApplicationContext,
    private readonly testing: RocketMQTesting,
    private readonly seed: number,
    name: string,
  ) {
    this.registry = app.get(RocketMQListenerRegistry);
    this.connection = app.get(RocketMQConnection);
    this.group = `billing-${name}`;
    this.topics = { order: `orders-${name}`, refund: `refunds-${name}` };
    this.orderly = seed % 4 >= 2;
    this.random = new SeededRandom(seed);
    this.since = new Date(testing.now() - 1);
  }

  async play(repair: Repair): Promise<void> {
    await this.deploy();
    await this.loseBehindBacklog();
    const steps: (() => Promise<void> | void)[] = [
      () => this.sendSome(),
      () => this.sendSome(),
      () => this.lose(),
      () => this.resend(),
      () => this.skip(),
      () => this.release(),
    ];
    for (let step = 0; step < STEPS; step += 1) {
      await steps[this.random.below(steps.length)]!();
      await this.testing.advance(100);
      // The first repair meets the backlog, whatever the seed.
      if (step === 0 || this.random.below(6) === 0) await this.repairIfNeeded(repair);
    }
    await this.repairIfNeeded(repair);
    // A loss behind a blocked message is found only when the group has passed it.
    for (let round = 0; round < ROUNDS_MAX; round += 1) {
      await this.finishAll();
      if (!(await this.repairIfNeeded(repair))) break;
    }
    expect([...this.ledger.charges, ...this.refunds].sort()).toEqual(this.sent.toSorted());
    expect(await this.audit()).toMatchObject({ missingCount: 0, unaudited: ['refund'] });
  }

  private async deploy(): Promise<void> {
    const { registry, group, topics, orderly, seed, ledger } = this;
    for (const topic of Object.values(topics))
      await this.connection.unwrap().admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
    const handlerOf = (effect: (id: string) => unknown) => (payload: unknown) => {
      const { id } = payload as { id: string };
      this.seen.add(id);
      if (!this.troubles.has(id)) return void effect(id);
      return this.troubles.get(id) === 'dead' ? Reject('a bug') : Retry({ delayMs: RETRY_MS });
    };
    const loadBalancing = seed % 2 === 0 ? 'queue' : 'message';
    const common = { group, orderly, loadBalancing, autoStart: false, consumer: { persistConsumerOffsetIntervalMs: 100 } } as const;
    const idempotent = { store: ledger, ...(this.random.below(2) === 0 && { key: ({ id }: { id: string }) => id }) };
    await registry.register({ ...common, id: 'bill', topic: topics.order, idempotent, handler: handlerOf((id) => ledger.charge(id)) });
    await registry.register({ ...common, id: 'refund', topic: topics.refund, handler: handlerOf((id) => this.refunds.push(id)) });
    await registry.start(group);
  }

  private async send(kind: 'order' | 'refund', queueId: number, trouble?: 'blocked' | 'dead'): Promise<string> {
    const [id, topic] = [`${kind}-${this.sent.length}`, this.topics[kind]];
    this.sent.push(id);
    if (trouble !== undefined) this.troubles.set(id, trouble);
    const queue = { topic, brokerName: 'broker-a', queueId };
    await (await this.connection.producer()).send({ topic, keys: [id], body: JSON.stringify({ id }) }, { queue });
    return id;
  }

  private async sendSome(): Promise<void> {
    const { random } = this;
    for (let left = 1 + random.below(6); left > 0; left -= 1)
      await this.send(random.below(3) === 0 ? 'refund' : 'order', random.below(2), (['blocked', 'dead', 'dead'] as const)[random.below(8)]);
  }

  /** Blocks one queue of each topic, and then loses a later charge in another queue. */
  private async loseBehindBacklog(): Promise<void> {
    const blocked = [await this.send('order', 0, 'blocked'), await this.send('refund', 0, 'blocked')];
    for (const kind of ['order', 'refund'] as const) await this.send(kind, 0);
    await eventually(() => blocked.every((id) => this.seen.has(id)));
    await this.testing.advance(100);
    const id = await this.send('order', 1);
    await eventually(() => this.ledger.charges.includes(id));
    this.lose(1);
    await eventually(
      'the loss',
      () => this.audit(),
      ({ missingCount }) => missingCount > 0,
    );
  }

  private lose(count = 1 + this.random.below(4)): void {
    for (const [key, charges] of [...this.ledger.commits].slice(-count)) {
      this.ledger.commits.delete(key);
      for (const id of charges) this.lost.add(id);
    }
  }

  /** An operator skips the backlog of the orders by mistake. */
  private async skip(): Promise<void> {
    await this.registry.stop(this.group);
    await this.sendSome();
    const charged = new Set(this.ledger.charges);
    for (const id of this.sent) if (id.startsWith('order') && !charged.has(id)) this.lost.add(id);
    await this.registry.reset('bill', 'last');
    await this.registry.start(this.group);
  }

  private async release(): Promise<void> {
    for (const [id, trouble] of this.troubles) if (trouble === 'blocked') this.troubles.delete(id);
    await this.testing.advance(RETRY_MS);
  }

  private async resend(): Promise<void> {
    for (const [id, trouble] of this.troubles) if (trouble === 'dead' && this.seen.has(id)) this.troubles.delete(id);
    const to = this.orderly || this.random.below(2) === 0 ? 'topic' : 'group';
    if ((await this.pendingLetters()) === 0) return;
    const { error } = await this.app.get(RocketMQDeadLetters).redrive(this.group, { from: 'pending', to });
    expect(error).toBeUndefined();
  }

  private async pendingLetters(): Promise<number> {
    return (await this.app.get(RocketMQDeadLetters).list({ groups: [this.group] }))[0]?.pending ?? 0;
  }

  private async finishAll(): Promise<void> {
    this.troubles.clear();
    const isFinished = async () => {
      await this.release();
      await this.resend();
      const { waiting, retrying } = await this.audit();
      return waiting + retrying + (await this.registry.lag(this.group)) + (await this.pendingLetters()) === 0;
    };
    await eventually('the end of all work', isFinished, Boolean, { timeoutMs: 30_000 });
  }

  private async audit(): Promise<AuditReport> {
    const report = await this.registry.audit(this.group, { since: this.since });
    const unplanned = report.missing.flatMap(({ keys }) => keys).filter((id) => !this.lost.has(id));
    this.faults.push(...report.failures, ...unplanned.map((id) => `${id} went missing, although the history has not lost it`));
    if (this.faults.length > 0) throw new Error(this.faults[0]);
    return report;
  }

  private async repairIfNeeded(repair: Repair): Promise<boolean> {
    const report = await this.audit();
    if (report.missingCount === 0) return false;
    const isStopped = this.random.below(2) === 0;
    if (isStopped) await this.registry.stop(this.group);
    await repair(this, report);
    if (isStopped) await this.registry.start(this.group);
    await this.audit();
    return true;
  }
}
