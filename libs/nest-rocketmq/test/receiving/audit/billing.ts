import type { INestApplicationContext } from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  MemoryIdempotencyStore,
  RocketMQConnection,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type AuditOptions,
  type AuditReport,
  type RuntimeListener,
} from '../../../src/index.js';

export interface Order {
  readonly id: string;
}

export type ListenerOptions = Partial<RuntimeListener<Order>>;

export const QUICK_COMMITS = { persistConsumerOffsetIntervalMs: 100 };

export const idsOf = (name: string, count: number) => Array.from({ length: count }, (_, at) => `${name}-${at}`);
export const missingIn = ({ missing }: AuditReport) => missing.map(({ keys }) => keys.join()).sort();

/** A group that charges the orders of one topic. Each message has the id of its order as its key. */
export class Billing {
  readonly charges: string[] = [];
  readonly registry: RocketMQListenerRegistry;
  readonly connection: RocketMQConnection;
  readonly group: string;
  readonly since: Date;

  /** @param options apply to every deployment */
  constructor(
    readonly app: INestApplicationContext,
    readonly topic: string,
    private readonly options: ListenerOptions = {},
  ) {
    this.registry = app.get(RocketMQListenerRegistry);
    this.connection = app.get(RocketMQConnection);
    this.group = `billing-${topic}`;
    this.since = new Date(this.connection.clock.now() - 1000);
  }

  get admin() {
    return this.connection.unwrap().admin();
  }

  /** Replaces the listener. */
  async deploy(options: ListenerOptions = {}): Promise<this> {
    const { registry, topic, group } = this;
    if (registry.get('bill') !== undefined) await registry.unregister('bill');
    const handler = (orders: Order | Order[]) => void this.charges.push(...[orders].flat().map(({ id }) => id));
    await registry.register({ id: 'bill', topic, group, consumer: QUICK_COMMITS, idempotent: {}, handler, ...this.options, ...options });
    return this;
  }

  async send(ids: readonly string[], tag = 'placed'): Promise<void> {
    const template = this.app.get(RocketMQTemplate);
    for (const id of ids) await template.send(`${this.topic}:${tag}`, { id }, { keys: [id] });
  }

  /** Resolves when the brokers know that the group has passed all messages of the topic. */
  async passed(): Promise<void> {
    const isPassed = ({ offsets }: { offsets: { consumerOffset: number; brokerOffset: number } }) =>
      offsets.consumerOffset >= offsets.brokerOffset;
    const progress = () => this.admin.groups.progress(this.group, this.topic);
    await eventually('the offsets', progress, (rows) => rows.length > 0 && rows.every(isPassed));
  }

  /** Sends messages that an operator then skips. */
  async skip(ids: readonly string[]): Promise<void> {
    // Apache would still answer the POP requests that the stopped consumer has left.
    const enable = async (consumeEnable: boolean) => {
      if (this.options.loadBalancing === 'message') await this.admin.groups.createOrUpdate({ groupName: this.group, consumeEnable });
    };
    await this.registry.stop(this.group);
    await enable(false);
    await this.send(ids);
    const stored = async () => {
      const rows = await this.admin.groups.progress(this.group, this.topic);
      return rows.reduce((sum, { offsets }) => sum + offsets.brokerOffset - offsets.consumerOffset, 0) >= ids.length ? rows : [];
    };
    for (const { queue, offsets } of await eventually('the backlog', stored, (rows) => rows.length > 0))
      await this.admin.offsets.commit(this.group, queue, offsets.brokerOffset);
    await enable(true);
    await this.registry.start(this.group);
  }

  audit(options: Partial<AuditOptions> = {}): Promise<AuditReport> {
    return this.registry.audit(this.group, { since: this.since, ...options });
  }

  async problems() {
    return (await this.connection.problems.read()).problems.filter(({ kind }) => kind === 'no-effect');
  }

  /** Resets the group to the first missing message. */
  async repair({ missing: [first] }: AuditReport): Promise<void> {
    await this.registry.stop(this.group);
    await this.registry.reset(this.group, first!.storedAt, { direction: 'backward' });
    await this.registry.start(this.group);
  }
}

/** Plants three losses among duplicates and other tags, expects the audit to name exactly those, and repairs them. */
export async function expectLossesFound(billing: Billing): Promise<void> {
  const [placed, both] = [{ selector: { tag: 'placed' } }, { selector: { tag: 'placed || imported' } }];
  await billing.deploy(placed);
  await billing.send(idsOf('charged', 4));
  await billing.send(idsOf('viewed', 2), 'viewed');
  await billing.send(idsOf('late', 3), 'imported');
  await billing.send(idsOf('after', 4));
  await eventually(() => billing.charges.length === 8);
  await billing.passed();

  // This store stands for a primary whose last commits never reach the standby.
  const uncommitted = new Set<string>();
  const handler = (orders: Order | Order[]) => [orders].flat().forEach(({ id }) => uncommitted.add(id));
  await billing.deploy({ ...both, idempotent: { store: new MemoryIdempotencyStore() }, handler });
  await billing.send(idsOf('uncommitted', 3));
  await eventually(() => uncommitted.size === 3);
  await billing.passed();
  await billing.deploy(both);
  await billing.skip(idsOf('skipped', 3));

  const lost = ['late', 'skipped', 'uncommitted'].flatMap((name) => idsOf(name, 3));
  const report = await billing.audit();
  expect(report).toMatchObject({ complete: true, limitedBy: undefined, checked: 17, handled: 8, missingCount: 9 });
  expect(missingIn(report)).toEqual(lost);
  expect(report.missing[0]).toMatchObject({ topic: billing.topic, tag: 'imported', listener: 'bill' });
  expect(await billing.problems()).toMatchObject([{ group: billing.group, messageId: report.missing[0]?.messageId }]);

  await billing.repair(report);
  await eventually(() => billing.charges.length >= 17);
  await billing.passed();
  expect(
    await eventually(
      'the last commit',
      () => billing.audit(),
      ({ waiting }) => waiting === 0,
    ),
  ).toMatchObject({ complete: true, handled: 17, missing: [] });
  expect(billing.charges.sort()).toEqual([...idsOf('charged', 4), ...idsOf('after', 4), ...lost].sort());
  expect(await billing.problems()).toEqual([]);
}
