import { innerRefusal } from '../auth/index.js';
import { isOperationFailed, messageOf, OperationFailed } from '../base/index.js';
import { decodeKVTable, GetKvlistByNamespace, ResponseCode } from '../protocol/index.js';
import type { RemotingClient } from '../remoting/index.js';
import { type Clock, type Logger, Loop } from '../runtime/index.js';
import {
  CHANGES_NAMESPACE,
  changesIn,
  hasOnlyQueueRecords,
  type KvContent,
  type KvTable,
  ORDER_TOPIC_NAMESPACE,
  READ_ONLY_NAMESPACE,
} from './tables/kv-table.js';
import type { RouteTable } from './tables/route-table.js';

export interface KvCopyLoopOptions {
  /** `host:port` of the other name servers. The own address may be among them. */
  readonly peers: readonly string[];
  readonly kv: KvTable;
  /** Whether the name server has no file of settings yet. */
  readonly isNew: boolean;
  readonly routes: Pick<RouteTable, 'wipeWritePerm' | 'addWritePerm'>;
  readonly save: () => Promise<void>;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The start of the name server waits this long for a peer that is silent. */
const TIMEOUT_MS = 1000;
const PERIOD_MS = 5000;

/**
 * Brings a name server the KV settings that it has missed: it would otherwise give producers other queues for their sharding keys than its
 * peers do. For each key the latest change wins. Settings without a time, such as those of Apache, are copied only to a new name server.
 */
export class KvCopyLoop {
  /** The peers from which a new name server still expects all settings. Empty when one of them had some, or all have answered. */
  private pending: readonly string[];
  private readonly refusing = new Set<string>();
  private readonly stopping = new AbortController();
  private readonly loop: Loop;

  constructor(private readonly options: KvCopyLoopOptions) {
    const { clock, logger, peers, isNew } = options;
    this.pending = isNew ? peers : [];
    this.loop = new Loop({ name: 'KV settings synchronization', clock, logger, periodMs: PERIOD_MS, run: () => this.copy() });
  }

  /** Asks each peer once. */
  async copy(): Promise<void> {
    const { kv, peers, save, clock, logger } = this.options;
    const wasNew = this.pending.length > 0;
    const counts = await Promise.all(peers.map((peer) => this.copyFrom(peer).catch((error: unknown) => this.failed(peer, error))));
    kv.forgetOldDeletions(clock.now());
    const count = counts.reduce((sum: number, one) => sum + (one ?? 0), 0);
    if (count > 0) logger.log('info', 'KV settings were copied from other name servers', { count });
    this.pending =
      count > 0 && !hasOnlyQueueRecords(kv.content) ? [] : this.pending.filter((peer) => counts[peers.indexOf(peer)] === undefined);
    // The file marks the first copy as done. A name server that cannot write it must still start, and then copies again the next time.
    if (this.pending.length === 0 && (wasNew || count > 0))
      await save().catch((error: unknown) => logger.log('warn', 'failed to save the KV settings', { error: messageOf(error) }));
  }

  start(): void {
    this.loop.start();
  }

  stop(): Promise<void> {
    this.stopping.abort();
    return this.loop.stop();
  }

  /** @returns how many settings were taken */
  private async copyFrom(peer: string): Promise<number> {
    const { kv } = this.options;
    // The times come first: a value may then be newer than its time, which the next copy corrects, but never older.
    const changes = changesIn(await this.list(peer, { namespace: CHANGES_NAMESPACE })).filter((change) => kv.isNewer(change));
    const takesAll = this.pending.includes(peer);
    const content = await this.read(peer, takesAll ? await this.namespacesOf(peer) : changes.map(({ namespace }) => namespace));
    const wasReadOnly = this.readOnlyBrokers();
    const adopted = changes.filter((change) => kv.adopt(change, content.get(change.namespace)?.get(change.key)));
    const added = takesAll ? kv.addMissing(content) : 0;
    this.updateRoutes(wasReadOnly);
    return adopted.length + added;
  }

  private readOnlyBrokers(): ReadonlySet<string> {
    return new Set(this.options.kv.all(READ_ONLY_NAMESPACE)?.keys());
  }

  /** For the brokers that have registered already. */
  private updateRoutes(wasReadOnly: ReadonlySet<string>): void {
    const { routes } = this.options;
    const isReadOnly = this.readOnlyBrokers();
    for (const brokerName of isReadOnly) if (!wasReadOnly.has(brokerName)) routes.wipeWritePerm(brokerName);
    for (const brokerName of wasReadOnly) if (!isReadOnly.has(brokerName)) routes.addWritePerm(brokerName);
  }

  /** Apache's name servers cannot list their namespaces, and answer that they do not have this one. */
  private async namespacesOf(peer: string): Promise<Iterable<string>> {
    return (await this.list(peer, { namespace: '', listsNamespaces: true }))?.keys() ?? [ORDER_TOPIC_NAMESPACE];
  }

  private async read(peer: string, namespaces: Iterable<string>): Promise<KvContent> {
    const content = new Map<string, ReadonlyMap<string, string>>();
    for (const namespace of new Set(namespaces)) content.set(namespace, (await this.list(peer, { namespace })) ?? new Map());
    return content;
  }

  private async list(
    peer: string,
    header: { namespace: string; listsNamespaces?: true },
  ): Promise<ReadonlyMap<string, string> | undefined> {
    const limits = { timeoutMs: TIMEOUT_MS, signal: this.stopping.signal };
    const answer = await this.options.client.invoke(peer, GetKvlistByNamespace, header, limits);
    if (answer.code === ResponseCode.QUERY_NOT_FOUND) return undefined;
    if (answer.code !== ResponseCode.SUCCESS) throw new OperationFailed('refused', innerRefusal(answer));
    return decodeKVTable(answer.body).table;
  }

  /** A peer that does not run yet is normal at the first start of a cluster, so only a refusal is logged. */
  private failed(peer: string, error: unknown): undefined {
    if (!isOperationFailed(error) || error.reason !== 'refused' || this.refusing.has(peer)) return;
    this.refusing.add(peer);
    this.options.logger.log('warn', 'failed to copy the KV settings from another name server', { peer, error: messageOf(error) });
  }
}
