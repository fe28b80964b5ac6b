import { OperationFailed } from '../../base/index.js';
import {
  ABSENT_BROKERS,
  type ClusterInfo,
  type Command,
  decodeClusterInfo,
  GetBrokerClusterInfo,
  GetRouteinfoByTopic,
  type HeaderOf,
  ResponseCode,
} from '../../protocol/index.js';
import type { Answer, CallOptions, NameServers } from '../../remoting/index.js';
import type { Clock } from '../../runtime/index.js';
import { CallRefused } from '../errors.js';
import { topicName } from '../input-text.js';
import type { BrokerCalls } from '../instance/calls.js';
import type { Namespace } from '../namespace/namespace.js';
import { type QueuePage, type QueuePlace, readQueue } from '../reading/queue-reader.js';
import { TOOLS_GROUP } from '../reserved-names.js';
import type { AbsenceLog } from './absence-log.js';
import { type BrokerList, brokerListOf, completed } from './broker-list.js';
import { type BrokerChoice, BrokerScope, namesOf, REPEAT, type ScopedBroker } from './broker-scope.js';
import { acrossBrokers, type ClusterResult, unlessCallRefused } from './cluster-result.js';
import { noticesOf, stoppedNotice, type WithNotices } from './notices.js';

/** Limits of each request that an administration call sends. */
export interface AdminCallLimits {
  /** Milliseconds; default 5000. */
  readonly timeoutMs?: number;
  /** Aborts the call. */
  readonly signal?: AbortSignal;
}

/** The brokers that a call applies to: the broker at an address, or the masters with a name, of a cluster, or of all clusters. */
export type AdminTarget = { readonly address: string } | { readonly brokerName: string } | { readonly cluster: string } | 'all';

export interface AdminParts {
  readonly calls: Pick<BrokerCalls, 'ask' | 'pull'>;
  readonly nameServers: Pick<NameServers, 'invoke' | 'addresses'> & {
    /** @internal */
    readonly invokeOthers?: NameServers['invokeOthers'];
    /** @internal */
    readonly silent?: NameServers['silent'];
  };
  readonly clock: Clock;
  readonly namespace?: Namespace | undefined;
  /** `customizedTraceTopic` of the client. */
  readonly traceTopic?: string | undefined;
  /** @internal */
  readonly absences?: AbsenceLog | undefined;
}

/** As Java: DefaultMQAdminExt. */
const TIMEOUT_MS = 5000;
/** The longest time by which a silent name server delays a change. */
const OTHERS_TIMEOUT_MS = 2000;

/** A change asks every name server, because a new one has never seen the brokers that are stopped. A listing must not wait for them all. */
export type Sources = 'every name server' | 'one name server';

export const noBroker = (): OperationFailed =>
  new OperationFailed('unavailable', 'no broker is registered with the name servers', { retriable: true });

/** Sends the requests of an administrator to brokers and name servers. */
export class AdminCall {
  constructor(private readonly parts: AdminParts) {}

  get clock(): Clock {
    return this.parts.clock;
  }

  get namespace(): Namespace | undefined {
    return this.parts.namespace;
  }

  get nameServerAddresses(): readonly string[] {
    return this.parts.nameServers.addresses;
  }

  /** The name of a topic or group in the lists of a broker, which have those of all namespaces. */
  nameInCluster(name: string): string {
    return this.parts.namespace?.add(name) ?? name;
  }

  /** Whether the last heartbeat of the client has shown that a broker lacks the extensions of this project. @internal */
  isApache(address: string): boolean {
    return (this.parts.calls as Partial<BrokerCalls>).ignoresReasons?.(address) === true;
  }

  /** @throws CallRefused, OperationFailed */
  broker<C extends Command>(
    address: string,
    command: C,
    header: HeaderOf<C['request']>,
    limits: AdminCallLimits & Pick<CallOptions, 'body' | 'ext'> = {},
  ): Promise<Answer<C>> {
    return this.parts.calls.ask(address, command, header, withTimeout(limits));
  }

  /** @throws CallRefused, OperationFailed, ProtocolViolation */
  async read(
    address: string,
    place: Omit<QueuePlace, 'group'> & { readonly group?: string | undefined },
    limits: AdminCallLimits,
  ): Promise<QueuePage> {
    return readQueue(this.parts.calls, address, { ...place, group: place.group ?? TOOLS_GROUP }, withTimeout(limits));
  }

  /** Returns every response code. @throws OperationFailed */
  nameServer<C extends Command>(command: C, header: HeaderOf<C['request']>, limits: AdminCallLimits = {}): Promise<Answer<C>> {
    return this.parts.nameServers.invoke(command, header, withTimeout(limits));
  }

  /** Asks one particular name server, without waiting for it again if it has just been silent. @throws CallRefused, OperationFailed @internal */
  nameServerAt<C extends Command>(
    address: string,
    command: C,
    header: HeaderOf<C['request']>,
    limits: AdminCallLimits,
  ): Promise<Answer<C>> {
    const send = (timeoutMs: number) => this.broker(address, command, header, { ...limits, timeoutMs });
    const { timeoutMs } = withTimeout(limits);
    return this.parts.nameServers.silent?.ask(address, timeoutMs, send) ?? send(timeoutMs);
  }

  /** @throws CallRefused for every code but 0, OperationFailed */
  async nameServerSuccess<C extends Command>(command: C, header: HeaderOf<C['request']>, limits: AdminCallLimits = {}): Promise<Answer<C>> {
    const answer = await this.nameServer(command, header, limits);
    if (answer.code !== ResponseCode.SUCCESS) throw new CallRefused(command.name, 'the name server', answer);
    return answer;
  }

  async clusterInfo(limits: AdminCallLimits = {}): Promise<ClusterInfo> {
    return decodeClusterInfo((await this.nameServerSuccess(GetBrokerClusterInfo, {}, limits)).body);
  }

  /**
   * Decides which brokers an operation concerns. An unknown topic or cluster has none.
   * @throws CallRefused; OperationFailed, also if the name server knows nothing of one of `brokerNames`
   * @internal
   */
  async scope(choice: BrokerChoice, limits: AdminCallLimits, sources: Sources = 'every name server'): Promise<BrokerScope> {
    const { topic, brokerNames = [] } = choice;
    const { sets, absent } = await this.brokerList(topic, limits, sources);
    const scope = new BrokerScope(sets, absent, choice);
    const unknown = brokerNames.filter((name) => !namesOf([...scope.masters, ...scope.absent]).includes(name));
    if (unknown.length === 0) return scope;
    if (topic === undefined) throw notRegistered(unknown.join(', '));
    // A broker that merely lacks the topic is no mistake.
    await this.scope({ brokerNames: unknown }, limits, sources);
    return scope;
  }

  /** One broker of each replica set, or of those that have a topic, for a listing. Warns of the sets that are stopped. */
  async brokers(limits: AdminCallLimits, topic?: string): Promise<readonly ScopedBroker[]> {
    return (await this.listedScope(topic, limits)).readers;
  }

  /**
   * Asks each of `brokers`, and adds a notice for each set that is stopped.
   * @throws OperationFailed `unavailable` for a topic if no broker is registered at all
   * @internal
   */
  async across<T>(
    { topic, brokerName }: { readonly topic?: string | undefined; readonly brokerName?: string | undefined },
    limits: AdminCallLimits,
    ask: (broker: ScopedBroker) => Promise<readonly T[]>,
  ): Promise<ClusterResult<T>> {
    const { readers, stopped } = await this.listedScope(topic === undefined ? undefined : topicName('topic', topic), limits);
    if (topic !== undefined && readers.length === 0) await this.assertBrokers(limits);
    const isChosen = (broker: ScopedBroker) => broker.brokerName === (brokerName ?? broker.brokerName);
    return { ...(await acrossBrokers(readers.filter(isChosen), ask)), ...noticesOf(namesOf(stopped.filter(isChosen)).map(stoppedNotice)) };
  }

  /** For a listing that comes from the name server, which leaves out what only stopped brokers have. @internal */
  async warnOfStopped(limits: AdminCallLimits): Promise<WithNotices> {
    const scope = await this.listedScope(undefined, limits).catch(unlessCallRefused);
    return noticesOf(namesOf(scope?.stopped ?? []).map(stoppedNotice));
  }

  /** @internal */
  get absences(): AbsenceLog | undefined {
    return this.parts.absences;
  }

  /** As `scope`, but does not take a cluster without brokers for one without the topic. @internal */
  async topicScope(choice: BrokerChoice, limits: AdminCallLimits): Promise<BrokerScope> {
    const scope = await this.scope(choice, limits);
    if (scope.isEmpty) await this.assertBrokers(limits);
    return scope;
  }

  /** @throws OperationFailed `unavailable` when no master is registered @internal */
  async targetScope(target: AdminTarget, limits: AdminCallLimits, sources?: Sources): Promise<BrokerScope> {
    // A broker that is named by its address may have no name server.
    if (typeof target === 'object' && 'address' in target) return BrokerScope.at(target.address);
    const scope = await this.scope(
      target === 'all' ? {} : 'cluster' in target ? target : { brokerNames: [target.brokerName] },
      limits,
      sources,
    );
    if (scope.masters.length > 0) return scope;
    scope.assertPresent();
    throw new OperationFailed('unavailable', `no master broker was found for ${JSON.stringify(target)}`, { retriable: true });
  }

  /** Makes a change that is wrong unless it reaches the whole target. See `BrokerScope.change`. @internal */
  async change(target: AdminTarget, limits: AdminCallLimits, apply: (address: string) => Promise<unknown>, finish = REPEAT): Promise<void> {
    await (await this.targetScope(target, limits)).change(apply, finish);
  }

  /** As `change`, but an absent broker counts only if it has the topic. @returns the brokers of the target @internal */
  async changeTopic(
    topic: string,
    target: AdminTarget,
    limits: AdminCallLimits,
    apply: (scope: BrokerScope) => Promise<void>,
  ): Promise<BrokerScope> {
    const scope = await this.targetScope(target, limits);
    const brokerNames = namesOf([...scope.masters, ...scope.absent]);
    const holders = scope.absent.length === 0 ? scope : await this.scope({ topic, brokerNames }, limits);
    await apply(scope);
    holders.assertComplete(REPEAT);
    return scope;
  }

  /** As `change`, but only warns of absent brokers, because applications create their topics and groups when they start. @internal */
  async create(subject: string, target: AdminTarget, limits: AdminCallLimits, apply: (address: string) => Promise<unknown>): Promise<void> {
    const scope = await this.targetScope(target, limits, 'one name server');
    await scope.changeMasters(apply, REPEAT);
    this.parts.absences?.created(subject, scope);
  }

  /** Name servers forget the topics of a broker that is down: without any broker, a missing route says nothing. @throws OperationFailed */
  async assertBrokers(limits: AdminCallLimits): Promise<void> {
    // Apache's proxy refuses this request.
    const { code, body } = await this.nameServer(GetBrokerClusterInfo, {}, limits);
    if (code === ResponseCode.SUCCESS && decodeClusterInfo(body).brokerAddrTable.size === 0) throw noBroker();
  }

  /** The master of a replica set, or a slave while the set has no master. @throws OperationFailed `unavailable` */
  async readerOf(brokerName: string, limits: AdminCallLimits): Promise<string> {
    const found = (await this.scope({}, limits, 'one name server')).readers.find((broker) => broker.brokerName === brokerName);
    if (found === undefined) throw notRegistered(brokerName);
    return found.address;
  }

  /** The addresses of the masters, for a question. Warns of stopped brokers. @throws OperationFailed `unavailable` when no master is registered */
  async masters(target: AdminTarget, limits: AdminCallLimits = {}): Promise<readonly string[]> {
    const scope = await this.targetScope(target, limits, 'one name server');
    this.parts.absences?.read(scope);
    return scope.masters.map(({ address }) => address);
  }

  /** The scope of a listing. Warns of the sets that are stopped. @internal */
  async listedScope(topic: string | undefined, limits: AdminCallLimits): Promise<BrokerScope> {
    const scope = await this.scope({ topic }, limits, 'one name server');
    this.parts.absences?.read(scope);
    return scope;
  }

  private async brokerList(topic: string | undefined, limits: AdminCallLimits, sources: Sources): Promise<BrokerList> {
    const { nameServers } = this.parts;
    const options = withTimeout({ ...limits, ext: new Map([[ABSENT_BROKERS, 'true']]) });
    const command: Command = topic === undefined ? GetBrokerClusterInfo : GetRouteinfoByTopic;
    const header: HeaderOf<Command['request']> = topic === undefined ? {} : { topic, acceptStandardJsonOnly: true };
    const brief = { ...options, timeoutMs: Math.min(options.timeoutMs, OTHERS_TIMEOUT_MS) };
    const [answer, others = []] = await Promise.all([
      nameServers.invoke(command, header, options),
      sources === 'every name server' ? nameServers.invokeOthers?.(command, header, brief) : undefined,
    ]);
    const list = brokerListOf(answer, topic);
    if (list === undefined) throw new CallRefused(command.name, 'the name server', answer);
    return others.flatMap((other) => brokerListOf(other, topic) ?? []).reduce(completed, list);
  }
}

const notRegistered = (brokerName: string): OperationFailed =>
  new OperationFailed('unavailable', `broker ${brokerName} is not registered with the name servers`, { retriable: true });

function withTimeout({ timeoutMs = TIMEOUT_MS, signal, body, ext }: AdminCallLimits & Pick<CallOptions, 'body' | 'ext'>): CallOptions {
  return { timeoutMs, ...(signal && { signal }), ...(body && { body }), ...(ext && { ext }) };
}
