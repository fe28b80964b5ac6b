import { innerRefusal } from '../auth/index.js';
import { isOperationFailed, messageOf, OperationFailed } from '../base/index.js';
import { decodeKVTable, GetKvlistByNamespace, ResponseCode } from '../protocol/index.js';
import type { RemotingClient } from '../remoting/index.js';
import { type Clock, type Logger, Loop } from '../runtime/index.js';
import { type KvContent, type KvTable, ORDER_TOPIC_NAMESPACE } from './tables/kv-table.js';

export interface KvCopyLoopOptions {
  /** `host:port` of the other name servers. The own address may be among them. */
  readonly peers: readonly string[];
  readonly kv: KvTable;
  /** Called when the copy is complete. Must not reject. */
  readonly onCopied: () => Promise<void>;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The start of the name server waits this long for a peer that is silent. */
const TIMEOUT_MS = 1000;
const PERIOD_MS = 5000;

/**
 * Fills a name server that has no KV settings yet with those of its peers. Tools write each setting to all name servers, so one that comes
 * later would otherwise give producers other queues for their sharding keys.
 */
export class KvCopyLoop {
  /** The peers that have not answered. Empty when the copy is complete. */
  private pending: readonly string[];
  private readonly refusing = new Set<string>();
  private readonly stopping = new AbortController();
  private readonly loop: Loop;

  constructor(private readonly options: KvCopyLoopOptions) {
    const { clock, logger, peers } = options;
    this.pending = peers;
    this.loop = new Loop({ name: 'copying of KV settings', clock, logger, periodMs: PERIOD_MS, run: () => this.copy() });
  }

  /** Asks the peers once. The copy is complete when one of them had settings, or all have answered. */
  async copy(): Promise<void> {
    const { kv, logger, onCopied } = this.options;
    const { pending } = this;
    if (pending.length === 0) return;
    const answers = await Promise.all(pending.map((peer) => this.read(peer).catch((error: unknown) => this.failed(peer, error))));
    const count = answers.reduce((sum, content) => sum + (content === undefined ? 0 : kv.addMissing(content)), 0);
    if (count > 0) logger.log('info', 'KV settings were copied from other name servers', { count });
    this.pending = count > 0 ? [] : pending.filter((_, i) => answers[i] === undefined);
    if (this.pending.length === 0) await onCopied();
  }

  /** Goes on asking the peers that have not answered. */
  start(): void {
    if (this.pending.length > 0) this.loop.start();
  }

  stop(): Promise<void> {
    this.stopping.abort();
    return this.loop.stop();
  }

  private async read(peer: string): Promise<KvContent> {
    // Apache and release 0.2.0 cannot list their namespaces, and answer that they do not have this one.
    const namespaces = (await this.list(peer, { namespace: '', listsNamespaces: true }))?.keys() ?? [ORDER_TOPIC_NAMESPACE];
    const content = new Map<string, ReadonlyMap<string, string>>();
    for (const namespace of namespaces) content.set(namespace, (await this.list(peer, { namespace })) ?? new Map());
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
    this.options.logger.log('warn', 'the KV settings of another name server cannot be copied', { peer, error: messageOf(error) });
  }
}
