import { isProtocolViolation } from '../base/index.js';
import {
  ABSENT_BROKERS,
  AbsentBrokers,
  BROKER_RECORDS_NAMESPACE,
  BrokerRecord,
  continuesStore,
  MASTER_ID,
  NO_QUEUES,
  type StoreLineage,
  topicKind,
} from '../protocol/index.js';
import type { KvTable } from './tables/kv-table.js';
import type { RouteTable } from './tables/route-table.js';

/** Remembers the cluster and all topics of each broker, writable or not, so that administrators learn which brokers a change would miss. */
export class BrokerRecords {
  private readonly parsed = new Map<string, { readonly text: string; readonly record: BrokerRecord | undefined }>();

  constructor(
    private readonly routes: RouteTable,
    private readonly kv: KvTable,
  ) {}

  /** The record that a broker with a master should have now. A removed broker runs for a while, and counts again only if it is reopened. */
  textOf(brokerName: string, { storeId, starts }: StoreLineage, writableTopics: readonly string[]): string {
    const { routes, kv } = this;
    const broker = { brokerName, cluster: routes.clusterOf(brokerName) ?? '', address: routes.addressOf(brokerName, MASTER_ID) ?? '' };
    const wasRemoved = kv.get(BROKER_RECORDS_NAMESPACE, brokerName) === NO_QUEUES;
    if (wasRemoved && writableTopics.every((topic) => topicKind(topic, [broker]) !== 'normal')) return NO_QUEUES;
    return BrokerRecord.encode({
      ...broker,
      storeId,
      starts: starts?.slice(0, 1),
      topics: routes.topicsOfBroker(brokerName).sort(),
    }).toString();
  }

  /**
   * The stopped brokers whose store has just appeared under this name. Later it proves nothing, because a copy of a store passes for its
   * original until that has started again, and the original may merely be restarting.
   */
  formerNames(brokerName: string, store: StoreLineage): string[] {
    const recorded = this.recordOf(brokerName, this.kv.get(BROKER_RECORDS_NAMESPACE, brokerName) ?? NO_QUEUES);
    if (store.storeId === '' || recorded?.storeId === store.storeId) return [];
    return this.absent().flatMap((record) => (continuesStore(store, record) ? record.brokerName : []));
  }

  /** The ext field that lists the brokers without a master. @param topic leaves out the brokers that do not have it */
  absentField(topic?: string): [string, string] {
    const brokers = this.absent().filter(({ topics }) => topic === undefined || topics.includes(topic));
    return [ABSENT_BROKERS, AbsentBrokers.encode({ brokers }).toString()];
  }

  private absent(): BrokerRecord[] {
    return [...(this.kv.all(BROKER_RECORDS_NAMESPACE) ?? [])]
      .filter(([brokerName, text]) => text !== NO_QUEUES && this.routes.addressOf(brokerName, MASTER_ID) === undefined)
      .flatMap(([brokerName, text]) => this.recordOf(brokerName, text) ?? []);
  }

  private recordOf(brokerName: string, text: string): BrokerRecord | undefined {
    if (this.parsed.get(brokerName)?.text !== text) this.parsed.set(brokerName, { text, record: readRecord(text) });
    return this.parsed.get(brokerName)?.record;
  }
}

/** Tools can write anything into a KV namespace. */
function readRecord(text: string): BrokerRecord | undefined {
  try {
    return BrokerRecord.decode(text);
  } catch (error) {
    if (isProtocolViolation(error)) return undefined;
    throw error;
  }
}
