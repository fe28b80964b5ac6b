import { messageOf } from '../base/index.js';
import {
  BROKER_QUEUES_NAMESPACE,
  BROKER_RECORDS_NAMESPACE,
  isDlqTopic,
  isRetryTopic,
  MASTER_ID,
  NO_QUEUES,
  parseOrderConf,
  printOrderConf,
  type StoreLineage,
} from '../protocol/index.js';
import { type Clock, type Logger, Loop } from '../runtime/index.js';
import { BrokerRecords } from './broker-records.js';
import type { KvTable } from './tables/kv-table.js';
import type { RouteTable } from './tables/route-table.js';

interface QueueRecordParts {
  readonly routes: RouteTable;
  readonly kv: KvTable;
  readonly save: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const PERIOD_MS = 1000;
/** With more topics, changes are recorded once in a period. Otherwise the cost of creating them would grow with the square of their number. */
const PROMPT_TOPICS_MAX = 500;

/**
 * Remembers the writable queues of each broker, so that a producer that starts while a broker is away maps its sharding keys as all others do. The
 * records are KV settings, because those outlast a restart and reach the peers.
 */
export class QueueRecords {
  /** These records are updated and saved together with those of the queues. */
  readonly brokers: BrokerRecords;
  private readonly parsed = new Map<string, { readonly text: string; readonly counts: ReadonlyMap<string, number> }>();
  private readonly loop: Loop;
  private readonly outdated = new Set<string>();
  private readonly stores = new Map<string, StoreLineage>();
  private isSaved = true;

  constructor(private readonly parts: QueueRecordParts) {
    const { routes, kv, clock, logger } = parts;
    this.brokers = new BrokerRecords(routes, kv);
    this.loop = new Loop({ name: 'recording the queues of brokers', clock, logger, periodMs: PERIOD_MS, run: () => this.save() });
  }

  /**
   * Call it after the routes have changed. A broker that is alone needs no record, because its keys have nowhere to move.
   * @param brokerName the only broker that is affected. Brokers register periodically, and each record costs a pass over all topics
   */
  changed(brokerName?: string, store?: StoreLineage): void {
    const { routes, kv } = this.parts;
    if (brokerName !== undefined && store !== undefined) this.stores.set(brokerName, store);
    if (routes.brokerNames.length < 2 && kv.all(BROKER_QUEUES_NAMESPACE) === undefined) return;
    for (const name of routes.brokerNames)
      if (name === (brokerName ?? name) || kv.get(BROKER_QUEUES_NAMESPACE, name) === undefined) this.outdated.add(name);
    this.loop.start();
    if (routes.topicCount <= PROMPT_TOPICS_MAX) this.loop.kick();
  }

  /** Records the pending changes. Call it before a broker leaves the routes. */
  update(): void {
    const { routes } = this.parts;
    for (const brokerName of [...this.outdated].filter((name) => this.hasMaster(name))) {
      const counts = routes.writableQueuesOf(brokerName).filter(([topic]) => !isRetryTopic(topic) && !isDlqTopic(topic));
      // Sorted, so that peers write the same text.
      const text = printOrderConf(counts.sort(([a], [b]) => (a < b ? -1 : 1))) || NO_QUEUES;
      const writableTopics = counts.map(([topic]) => topic);
      const store = this.stores.get(brokerName) ?? { storeId: '' };
      for (const formerName of this.brokers.formerNames(brokerName, store)) this.forget(formerName, brokerName);
      this.put(BROKER_QUEUES_NAMESPACE, brokerName, text);
      this.put(BROKER_RECORDS_NAMESPACE, brokerName, this.brokers.textOf(brokerName, store, writableTopics));
    }
    this.outdated.clear();
  }

  /** The queues of a topic on the brokers that have no master now, as a fixed queue list. */
  absentQueues(topic: string): string {
    const absent = [...(this.parts.kv.all(BROKER_QUEUES_NAMESPACE) ?? [])].filter(([brokerName]) => !this.hasMaster(brokerName));
    const counts = absent.map(([brokerName, text]) => [brokerName, this.countsOf(brokerName, text).get(topic) ?? 0] as const);
    return printOrderConf(counts.filter(([, count]) => count > 0));
  }

  async stop(): Promise<void> {
    await this.loop.stop();
    await this.save();
  }

  private forget(formerName: string, brokerName: string): void {
    for (const namespace of [BROKER_QUEUES_NAMESPACE, BROKER_RECORDS_NAMESPACE]) this.put(namespace, formerName, NO_QUEUES);
    this.parts.logger.log('warn', 'broker renamed: sharding keys may move to other queues, where new messages can overtake their backlog', {
      formerName,
      brokerName,
    });
  }

  private put(namespace: string, brokerName: string, text: string): void {
    const { kv } = this.parts;
    if (text === kv.get(namespace, brokerName)) return;
    kv.put(namespace, brokerName, text);
    this.isSaved = false;
  }

  private hasMaster(brokerName: string): boolean {
    return this.parts.routes.addressOf(brokerName, MASTER_ID) !== undefined;
  }

  private countsOf(brokerName: string, text: string): ReadonlyMap<string, number> {
    let record = this.parsed.get(brokerName);
    if (record?.text !== text) this.parsed.set(brokerName, (record = { text, counts: parseOrderConf(text) }));
    return record.counts;
  }

  /** A failed save is repeated only with the next change, because a name server may run on a read-only disk. */
  private async save(): Promise<void> {
    const { save, logger } = this.parts;
    this.update();
    if (this.isSaved) return;
    this.isSaved = true;
    await save().catch((error: unknown) => logger.log('warn', 'failed to save the queues of the brokers', { error: messageOf(error) }));
  }
}
