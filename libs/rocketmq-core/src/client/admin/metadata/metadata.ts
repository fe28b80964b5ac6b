import { OperationFailed } from '../../../base/index.js';
import { type BrokerMetadata, MetadataExport, parseOrderConf } from '../../../protocol/index.js';
import { InvalidInput } from '../../errors.js';
import { ORDER_NAMESPACE } from '../../reserved-names.js';
import { parseSwitches } from '../../config/ranges.js';
import type { AdminCall, AdminCallLimits } from '../admin-call.js';
import { type BrokerScope, REPEAT_THERE } from '../broker-scope.js';
import { topicKind } from '../catalog.js';
import { type BrokerAddress, mapConcurrently, unlessCallRefused } from '../cluster-result.js';
import { ClusterAdmin } from '../cluster.js';
import { OrderConfAdmin } from '../order-conf.js';
import type { FindKeyMoves } from '../queue-change.js';
import { groupedBy } from '../rows.js';
import { TopicAdmin } from '../topics.js';
import { exportBroker, type ExportOptions } from './broker-export.js';
import { BrokerImport } from './broker-import.js';
import { type ImportedItem, type ImportOptions, ImportRun, type Verdict } from './import-run.js';
import { checkExport, parseMetadata } from './metadata-file.js';
import { isChosen, METADATA_FORMAT } from './metadata-reader.js';

/** Limits an export or import to some brokers. Default: all that the name server knows. */
export interface MetadataScope {
  readonly cluster?: string | undefined;
  readonly brokerName?: string | undefined;
  /** Takes over the report of absent brokers, so that the caller gets the result of the others instead of an error. @internal */
  readonly onScope?: (scope: BrokerScope) => void;
}

/** Moves topics, groups, offsets and users between clusters, also those of Apache. Every method throws InvalidInput, CallRefused and OperationFailed. */
export class MetadataAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly keyMoves?: FindKeyMoves,
  ) {}

  /** The result may contain passwords. */
  async export(options: ExportOptions & MetadataScope = {}): Promise<MetadataExport> {
    const brokers: BrokerMetadata[] = [];
    const scope = await this.scope(options);
    if (options.onScope === undefined) scope.assertPresent();
    options.onScope?.(scope);
    for (const master of scope.masters) brokers.push(await exportBroker(this.call, master, options));
    const topics = new Set(brokers.flatMap((broker) => broker.topics.map(({ topicName }) => topicName)));
    return { format: METADATA_FORMAT, brokers, orderConf: await this.orderConf(topics, options) };
  }

  /**
   * Reads the text of an export, of a file of `mqadmin`, or of a table in the folder `config` of a store.
   * @throws InvalidInput with one line for each mistake
   */
  parse(text: string): MetadataExport {
    return parseMetadata(text);
  }

  /** Returns the text of an export file. `JSON.stringify` cannot write an export, because it contains maps. */
  stringify(metadata: MetadataExport): string {
    return MetadataExport.encode(metadata, { pretty: true }).toString();
  }

  /**
   * Checks all rows before it sends one. Each exported broker goes to the one with its name. Where both sides have only one, their names may differ.
   * Rows without the name of a broker go to every broker.
   */
  async import(metadata: MetadataExport, given: ImportOptions & MetadataScope = {}): Promise<readonly ImportedItem[]> {
    const options = parseSwitches(given, ['dryRun', 'overwrite', 'forceOffsets', 'moveKeys']);
    checkExport(metadata);
    const scope = await this.scope(options);
    const masters = [...scope.masters, ...scope.absent];
    const isSingle = masters.length === 1 && metadata.brokers.length === 1;
    const named = metadata.brokers.filter(({ brokerName }) => brokerName === options.brokerName);
    const wanted = (named.length > 0 ? named : metadata.brokers).flatMap((source) => {
      if (source.brokerName === '') return toEveryBroker(source, masters, options);
      const target = masters.find(({ brokerName }) => isSingle || brokerName === source.brokerName);
      if (target !== undefined) return { source, target };
      const known = masters.map(({ brokerName }) => brokerName).join(', ');
      throw new InvalidInput(
        'brokerName',
        `the export contains broker ${source.brokerName}, but the target cluster contains only ${known}`,
      );
    });
    const pairs = wanted.filter(({ target }) => scope.masters.includes(target));
    const names = new Map(pairs.map(({ source, target }) => [source.brokerName, target.brokerName]));
    const fixedLists = new Map(listsOf(metadata.orderConf, names).map(({ topic, queues }) => [topic, new Map(queues)]));
    const run = new ImportRun(options, await this.orderedTopics(pairs, fixedLists, options));
    for (const { source, target } of pairs) await new BrokerImport(this.call, target, run).apply(source);
    if (isChosen('topics', options)) await this.importOrderConf(metadata, names, run);
    // A broker for which the file has no rows is not missed.
    if (pairs.length < wanted.length || scope.absent.length === 0) {
      if (options.onScope === undefined) scope.assertComplete(REPEAT_THERE);
      options.onScope?.(scope);
    }
    return run.items;
  }

  /** Even without `overwrite`, an import moves keys when it extends a topic to another broker. */
  private async orderedTopics(
    pairs: readonly { readonly source: BrokerMetadata; readonly target: BrokerAddress }[],
    fixedLists: ReadonlyMap<string, ReadonlyMap<string, number>>,
    options: ImportOptions,
  ): Promise<Map<string, Verdict>> {
    if (this.keyMoves === undefined || options.moveKeys === true || !isChosen('topics', options)) return new Map();
    const written = await mapConcurrently(pairs, async ({ source, target: { address, brokerName } }) => {
      const kept =
        options.overwrite === true ? undefined : await new TopicAdmin(this.call).configs(address, options).catch(unlessCallRefused);
      return source.topics.filter(({ topicName }) => kept?.has(topicName) !== true).map((config) => [brokerName, config] as const);
    });
    const rows = new Map(groupedBy(written.flat(), ([, { topicName }]) => topicName));
    const topics = new Set([...rows.keys(), ...fixedLists.keys()]);
    const changes = [...topics].map((topic) => ({ topic, brokers: new Map(rows.get(topic)), fixed: fixedLists.get(topic) }));
    const moves = (await this.keyMoves(changes, options)).filter(({ breaksOrder }) => breaksOrder);
    return new Map(moves.map(({ topic, warning }) => [topic, { outcome: 'kept', reason: `${warning}. The moveKeys option allows this` }]));
  }

  private async importOrderConf({ orderConf }: MetadataExport, names: ReadonlyMap<string, string>, run: ImportRun): Promise<void> {
    const { brokerAddrTable } = await this.call.clusterInfo(run.options);
    await run.apply('', {
      table: 'orderConf',
      rows: listsOf(orderConf, names),
      existing: async () => listsOf(await this.orderConf(orderConf.keys(), run.options)),
      nameOf: ({ topic }) => topic,
      isSame: ({ queues }, current) => String(queues) === String(current.queues),
      exception({ topic, queues }) {
        const missing = queues.find(([brokerName]) => !brokerAddrTable.has(brokerName));
        return missing ? { outcome: 'failed', reason: `broker ${missing[0]} was not found` } : run.orderedTopics.get(topic);
      },
      put: ({ topic, queues }) => new OrderConfAdmin(this.call).set(topic, new Map(queues), run.options),
    });
  }

  /** Topic by topic: a name server does not know the users of the brokers, and its usual white list has no request that lists all. */
  private async orderConf(topics: Iterable<string>, limits: AdminCallLimits): Promise<Map<string, string>> {
    const cluster = new ClusterAdmin(this.call);
    const rows = await mapConcurrently([...topics], async (topic) => ({ topic, text: await cluster.kv(ORDER_NAMESPACE, topic, limits) }));
    return new Map(rows.flatMap(({ topic, text }) => (text === undefined ? [] : [[topic, text]])));
  }

  /** @internal */
  async masters(options: MetadataScope & AdminCallLimits) {
    const scope = await this.scope(options);
    if (scope.readers.length > scope.masters.length) scope.assertPresent();
    return [...scope.masters];
  }

  private async scope({ cluster, brokerName, ...limits }: MetadataScope & AdminCallLimits): Promise<BrokerScope> {
    if (this.call.namespace !== undefined)
      throw new InvalidInput('namespace', 'an export covers all namespaces: use a client without a namespace');
    const scope = await this.call.scope({ cluster, brokerNames: brokerName === undefined ? undefined : [brokerName] }, limits);
    if (scope.masters.length > 0) return scope;
    scope.assertPresent();
    throw new OperationFailed('unavailable', 'no matching broker is registered with the name server', { retriable: true });
  }
}

const listsOf = (table: ReadonlyMap<string, string>, renamed?: ReadonlyMap<string, string>) =>
  [...table].map(([topic, text]) => ({
    topic,
    queues: [...parseOrderConf(text)].map(([brokerName, count]) => [renamed?.get(brokerName) ?? brokerName, count] as const),
  }));

function toEveryBroker(rows: BrokerMetadata, masters: readonly (BrokerAddress & { readonly cluster: string })[], options: ImportOptions) {
  if (masters.length > 1 && rows.offsets.length > 0 && isChosen('offsets', options))
    throw new InvalidInput(
      'brokerName',
      'offsets are specific to one broker, but the file does not name a broker: specify one with brokerName',
    );
  const source = { ...rows, topics: rows.topics.filter(({ topicName }) => topicKind(topicName, masters) !== 'system') };
  return masters.map((target) => ({ source, target }));
}
