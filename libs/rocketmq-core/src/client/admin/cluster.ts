import {
  CHANGEABLE_SETTINGS,
  AddWritePermOfBroker,
  type ClusterInfo,
  decodeKVTable,
  decodeTopicRouteData,
  DeleteKvConfig,
  GetBrokerConfig,
  GetBrokerRuntimeInfo,
  GetKvConfig,
  GetNamesrvConfig,
  GetRouteinfoByTopic,
  isWriteable,
  MASTER_ID,
  PutKvConfig,
  ResponseCode,
  SELF_TEST_TOPIC,
  UpdateBrokerConfig,
  WipeWritePermOfBroker,
} from '../../protocol/index.js';
import { printPropertiesText, readPropertiesText, sleep } from '../../runtime/index.js';
import { CallRefused, InvalidInput, isCallRefused, unknownBroker } from '../errors.js';
import { compareText } from '../message-queues.js';
import type { AdminCall, AdminCallLimits, Sources } from './admin-call.js';
import { type BrokerFigures, brokerFigures } from './broker-figures.js';
import type { BrokerChoice, BrokerScope } from './broker-scope.js';
import { acrossBrokers, type BrokerAddress, type ClusterResult } from './cluster-result.js';
import { changeNameServers } from './name-server-change.js';

/** A broker as the name servers list it. */
export interface BrokerNode extends BrokerAddress {
  readonly cluster: string;
  readonly brokerId: number;
  readonly role: 'master' | 'slave';
}

/** Apache answers with its passwords in clear text, also inside the JSON of users and proxies and in the headers of exporters. */
const secretName = /password|secret|credentials|token$|initAuthenticationUser|socksProxyConfig|ExporterHeader/i;
const MASK = '******';

/** As Java: StoreStatsService.FREQUENCY_OF_SAMPLING. */
const SAMPLING_MS = 1000;
const SAMPLES_AWAITED = 3;

/** Manages clusters and their brokers. Every method throws CallRefused and OperationFailed. */
export class ClusterAdmin {
  constructor(private readonly call: AdminCall) {}

  /** The clusters and brokers that the name servers know. Also shows whether a name server answers at all. */
  info(limits: AdminCallLimits = {}): Promise<ClusterInfo> {
    return this.call.clusterInfo(limits);
  }

  /** Masters and slaves, sorted by name and id. Asks only a name server. */
  async brokers(limits: AdminCallLimits = {}): Promise<readonly BrokerNode[]> {
    const nodes = [...(await this.info(limits)).brokerAddrTable.values()].flatMap(({ cluster, brokerName, brokerAddrs }) =>
      [...brokerAddrs].map(([brokerId, address]): BrokerNode => ({
        cluster,
        brokerName,
        brokerId,
        address,
        role: brokerId === MASTER_ID ? 'master' : 'slave',
      })),
    );
    return nodes.sort((a, b) => compareText(a.brokerName, b.brokerName) || a.brokerId - b.brokerId);
  }

  /** The brokers that an operation concerns, including the absent ones. @internal */
  scope(choice: BrokerChoice = {}, limits: AdminCallLimits = {}, sources?: Sources): Promise<BrokerScope> {
    return this.call.scope(choice, limits, sources);
  }

  /** Every broker with its figures. */
  async status(limits: AdminCallLimits = {}): Promise<ClusterResult<BrokerNode & BrokerFigures>> {
    const stopped = await this.call.warnOfStopped(limits);
    const [nodes, closed] = await Promise.all([this.brokers(limits), this.closedBrokers(limits)]);
    const found = await acrossBrokers(nodes, async (node) => [{ ...node, ...(await this.figuresOfNode(node, closed, limits)) }]);
    return { ...found, ...stopped };
  }

  /** The names of the brokers to which the name servers route no messages. @internal */
  async closedBrokers(limits: AdminCallLimits = {}): Promise<ReadonlySet<string>> {
    // Every broker has this topic, and only `wipeWritePerm` and `brokerPermission` close it.
    const { code, body } = await this.call.nameServer(
      GetRouteinfoByTopic,
      { topic: SELF_TEST_TOPIC, acceptStandardJsonOnly: true },
      limits,
    );
    const queueDatas = code === ResponseCode.SUCCESS ? decodeTopicRouteData(body).queueDatas : [];
    return new Set(queueDatas.flatMap(({ brokerName, perm }) => (isWriteable(perm) ? [] : brokerName)));
  }

  /** As `figures`, with the refusal of a master that is among the `closedBrokers`, which the master cannot know itself. @internal */
  async figuresOfNode(node: BrokerNode, closed: ReadonlySet<string>, limits: AdminCallLimits = {}): Promise<BrokerFigures> {
    const { address, brokerName, role } = node;
    const figures = await this.figures(address, limits);
    if (figures.refusal !== undefined || role !== 'master' || !closed.has(brokerName)) return figures;
    // Apache's broker does not report its own setting as a refusal.
    const permission = Number((await this.settings(address, limits)).get('brokerPermission'));
    const refusal = isWriteable(permission)
      ? `its write permission has been removed with wipeWritePerm. Run "rocketmq addWritePerm -b ${brokerName}" when it should take messages again`
      : `writing is forbidden by brokerPermission=${permission}. Set brokerPermission=6 when the broker should take messages again`;
    return { ...figures, refusal };
  }

  /** `runtimeInfo` as numbers. */
  async figures(address: string, limits: AdminCallLimits = {}): Promise<BrokerFigures> {
    return brokerFigures(await this.runtimeInfo(address, limits));
  }

  /** The address of the master, `host:port`. @throws OperationFailed `unavailable` when the name servers do not know the broker */
  async masterOf(brokerName: string, limits: AdminCallLimits = {}): Promise<string> {
    const [address] = await this.call.masters({ brokerName }, limits);
    if (address === undefined) throw unknownBroker(brokerName);
    return address;
  }

  /**
   * The statistics of one broker, as `mqadmin brokerStatus` shows them. An Apache broker refuses this request during the first second after its
   * start, until it has a first sample (StoreStatsService.getPutTps). The request is then repeated, three times at most.
   */
  async runtimeInfo(address: string, limits: AdminCallLimits = {}): Promise<ReadonlyMap<string, string>> {
    for (let asked = 1; ; asked++) {
      try {
        return decodeKVTable((await this.call.broker(address, GetBrokerRuntimeInfo, {}, limits)).body).table;
      } catch (error) {
        if (!isCallRefused(error) || error.responseCode !== ResponseCode.SYSTEM_ERROR || asked > SAMPLES_AWAITED) throw error;
        await sleep(this.call.clock, SAMPLING_MS, limits.signal);
      }
    }
  }

  /** The settings of one broker, as the text of a properties file. */
  async brokerConfig(address: string, limits: AdminCallLimits = {}): Promise<string> {
    return (await this.call.broker(address, GetBrokerConfig, {}, limits)).body?.toString() ?? '';
  }

  /** The settings of one broker, sorted by name, with `******` for secrets. */
  async settings(address: string, limits: AdminCallLimits = {}): Promise<ReadonlyMap<string, string>> {
    return maskedSettings(await this.brokerConfig(address, limits));
  }

  /** The names of the settings that can change while the broker runs; undefined when it does not say, as Apache's. */
  async changeableSettings(address: string, limits: AdminCallLimits = {}): Promise<readonly string[] | undefined> {
    return (await this.call.broker(address, GetBrokerConfig, {}, limits)).ext.get(CHANGEABLE_SETTINGS)?.split(',');
  }

  /** As `settings`, of one name server. */
  async nameServerSettings(address: string, limits: AdminCallLimits = {}): Promise<ReadonlyMap<string, string>> {
    return maskedSettings((await this.call.broker(address, GetNamesrvConfig, {}, limits)).body?.toString() ?? '');
  }

  /**
   * Changes settings of a running broker. A broker of this project needs `updateBrokerConfigEnable`, and forgets the changes when it restarts.
   * @throws InvalidInput for a masked value of `settings`, CallRefused, OperationFailed
   */
  async updateBrokerConfig(address: string, settings: Readonly<Record<string, string>>, limits: AdminCallLimits = {}): Promise<void> {
    const masked = Object.keys(settings).find((name) => settings[name]?.trim() === MASK);
    if (masked !== undefined)
      throw new InvalidInput('settings', `${MASK} is a placeholder that hides the value of ${masked}: specify the real value`);
    await this.call.broker(
      address,
      UpdateBrokerConfig,
      {},
      { ...limits, body: Buffer.from(printPropertiesText(new Map(Object.entries(settings)))) },
    );
  }

  /**
   * Removes the write permission of a broker at every name server, so that producers send to other brokers. A topic becomes writable again when the
   * broker registers a change of it. When a name server does not answer, the call changes the others and then fails.
   * @returns the number of changed topics, on the name server that knew most of them
   */
  async wipeWritePermission(brokerName: string, limits: AdminCallLimits = {}): Promise<number> {
    const answers = await changeNameServers(this.call, WipeWritePermOfBroker, { brokerName }, limits);
    return Math.max(0, ...answers.map(({ header }) => header.wipeTopicCount ?? 0));
  }

  /** Restores the write permission. Every topic of the broker is then readable and writable. */
  async addWritePermission(brokerName: string, limits: AdminCallLimits = {}): Promise<void> {
    await changeNameServers(this.call, AddWritePermOfBroker, { brokerName }, limits);
  }

  /** A setting that is stored at the name servers. @returns undefined when it does not exist */
  async kv(namespace: string, key: string, limits: AdminCallLimits = {}): Promise<string | undefined> {
    const answer = await this.call.nameServer(GetKvConfig, { namespace, key }, limits);
    if (answer.code === ResponseCode.QUERY_NOT_FOUND) return undefined;
    if (answer.code !== ResponseCode.SUCCESS) throw new CallRefused(GetKvConfig.name, 'the name server', answer);
    return answer.header.value;
  }

  /** Stores a setting at every name server. When one does not answer, the call changes the others and then fails. */
  async putKv(
    entry: { readonly namespace: string; readonly key: string; readonly value: string },
    limits: AdminCallLimits = {},
  ): Promise<void> {
    await changeNameServers(this.call, PutKvConfig, entry, limits);
  }

  /** Deletes a setting at every name server. */
  async deleteKv(entry: { readonly namespace: string; readonly key: string }, limits: AdminCallLimits = {}): Promise<void> {
    await changeNameServers(this.call, DeleteKvConfig, entry, limits);
  }
}

function maskedSettings(text: string): ReadonlyMap<string, string> {
  const rows = [...readPropertiesText(text)].sort(([a], [b]) => compareText(a, b));
  return new Map(rows.map(([name, value]) => [name, value !== '' && secretName.test(name) ? MASK : value]));
}
