import { innerRefusal } from '../../auth/index.js';
import { messageOf, OperationFailed } from '../../base/index.js';
import {
  BrokerHeartbeat,
  ControllerAlterSyncStateSet,
  ControllerApplyBrokerId,
  ControllerElectMaster,
  ControllerGetMetadataInfo,
  ControllerGetNextBrokerId,
  ControllerGetReplicaInfo,
  ControllerGetSyncStateData,
  ControllerRegisterBroker,
  decodeBrokerReplicasInfo,
  decodeSyncStateSet,
  encodeBrokerNameList,
  encodeSyncStateSet,
  ResponseCode,
  type Command,
  type HeaderOf,
  type SyncStateSet,
} from '../../protocol/index.js';
import type { Answer, RemotingClient } from '../../remoting/index.js';
import type { Clock } from '../../runtime/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import type { LogStart } from './log-start.js';

/** What the controller says about a set. */
export interface SetView {
  readonly master: { readonly brokerId: number; readonly address: string } | undefined;
  readonly masterEpoch: number;
  readonly set: SyncStateSet;
}

export interface SetMember {
  readonly brokerId: number;
  readonly address: string;
  readonly isInSync: boolean;
  readonly isMaster: boolean;
}

export interface Heartbeat extends Partial<LogStart> {
  readonly brokerId: number;
  readonly brokerAddr: string;
  readonly epoch: number;
  readonly maxOffset: number;
  readonly confirmOffset: number;
  readonly loneSetEpoch?: number | undefined;
  readonly heartbeatTimeoutMills: number;
}

type IncompleteLog = Pick<Heartbeat, 'epoch' | 'maxOffset' | keyof LogStart> & { readonly incompleteId: number };

export interface ControllerClientOptions {
  readonly client: Pick<RemotingClient, 'invoke'>;
  /** Not `client`, which closes a connection when a call times out: a controller takes the end of this connection for the broker's death. */
  readonly heartbeatClient: Pick<RemotingClient, 'oneway'>;
  readonly clock: Clock;
  readonly settings: Pick<
    BrokerConfig,
    'brokerClusterName' | 'brokerName' | 'controllerAddr' | 'brokerElectionPriority' | 'syncControllerMetadataPeriod'
  >;
}

/** Short, because the leader may be on the machine that is lost. */
const CALL_TIMEOUT_MS = 1000;
/** In an election request: replace the master if it is dead. As Java: ElectMasterRequestHeader.ofControllerTrigger. */
const NO_CANDIDATE = -1;

export const controllerAddresses = (controllerAddr: string): string[] => controllerAddr.split(/[;\s]+/).filter((one) => one !== '');

const refusal = (command: Command, answer: Pick<Answer<Command>, 'code' | 'remark'>) =>
  new OperationFailed('refused', `the controller responded to ${command.name} with ${innerRefusal(answer)}`);

/** The requests of a broker to the leader of its controllers. Each is sent once, and throws OperationFailed unless stated otherwise. */
export class ControllerClient {
  private readonly addresses: readonly string[];
  private readonly names: { readonly clusterName: string; readonly brokerName: string };
  private leader: { readonly address: string; readonly foundMs: number } | undefined;

  constructor(private readonly options: ControllerClientOptions) {
    const { controllerAddr, brokerClusterName: clusterName, brokerName } = options.settings;
    this.addresses = controllerAddresses(controllerAddr);
    this.names = { clusterName, brokerName };
  }

  async nextBrokerId(): Promise<number> {
    const answer = await this.call(ControllerGetNextBrokerId, this.names);
    if (answer.code !== ResponseCode.SUCCESS || answer.header.nextBrokerId === undefined) throw refusal(ControllerGetNextBrokerId, answer);
    return answer.header.nextBrokerId;
  }

  /** Idempotent for one check code. @returns false when another broker has the id */
  async applyBrokerId(appliedBrokerId: number, registerCheckCode: string): Promise<boolean> {
    const answer = await this.call(ControllerApplyBrokerId, { ...this.names, appliedBrokerId, registerCheckCode });
    if (answer.code === ResponseCode.CONTROLLER_BROKER_ID_INVALID) return false;
    if (answer.code !== ResponseCode.SUCCESS) throw refusal(ControllerApplyBrokerId, answer);
    return true;
  }

  /** @returns false when the controller does not know the id */
  async register(brokerId: number, brokerAddress: string): Promise<boolean> {
    const answer = await this.call(ControllerRegisterBroker, { ...this.stamped(), brokerId, brokerAddress });
    if (answer.code === ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED) return false;
    if (answer.code !== ResponseCode.SUCCESS) throw refusal(ControllerRegisterBroker, answer);
    return true;
  }

  async view(): Promise<SetView> {
    const answer = await this.call(ControllerGetReplicaInfo, this.names);
    if (answer.code !== ResponseCode.SUCCESS) throw refusal(ControllerGetReplicaInfo, answer);
    const { masterBrokerId: brokerId, masterAddress: address = '', masterEpoch = 0 } = answer.header;
    const master = brokerId === undefined || address === '' ? undefined : { brokerId, address };
    return { master, masterEpoch, set: decodeSyncStateSet(answer.body) };
  }

  /** The registered replicas, the in-sync ones first. */
  async members(): Promise<SetMember[]> {
    const { brokerName } = this.names;
    const answer = await this.call(ControllerGetSyncStateData, {}, encodeBrokerNameList([brokerName]));
    if (answer.code !== ResponseCode.SUCCESS) throw refusal(ControllerGetSyncStateData, answer);
    const {
      masterBrokerId,
      inSyncReplicas = [],
      notInSyncReplicas = [],
    } = decodeBrokerReplicasInfo(answer.body).replicasInfoTable.get(brokerName) ?? {};
    return [...inSyncReplicas, ...notInSyncReplicas].map(({ brokerId, brokerAddress: address }, i) => ({
      brokerId,
      address,
      isInSync: i < inSyncReplicas.length,
      isMaster: brokerId === masterBrokerId,
    }));
  }

  /** Makes the next request look for the leader. */
  forgetLeader(): void {
    this.leader = undefined;
  }

  /** Asks for an election. A live master stays. @returns whether a new master was elected */
  elect(brokerId = NO_CANDIDATE): Promise<boolean> {
    return this.election(brokerId, false);
  }

  /** Tells the leader the log of a replica that may have lost bytes. @returns whether a new master was elected */
  reportIncomplete(incompleteId: number, log: Omit<IncompleteLog, 'incompleteId'>): Promise<boolean> {
    return this.election(NO_CANDIDATE, false, { incompleteId, ...log });
  }

  /** Asks that a member of the sync state set replaces the master. @returns whether it was elected */
  designate(brokerId: number): Promise<boolean> {
    return this.election(brokerId, true);
  }

  /** Asks that the only member with messages replaces the empty master. @returns whether it was elected */
  takeOver(brokerId: number): Promise<boolean> {
    return this.election(brokerId, true, { takeover: true });
  }

  /** Never rejects. @returns the new set, or `failed`, after which the change may still take effect */
  async alter(masterBrokerId: number, masterEpoch: number, proposal: SyncStateSet): Promise<SyncStateSet | 'failed'> {
    try {
      const header = { ...this.stamped(), masterBrokerId, masterEpoch };
      const { code, body } = await this.call(ControllerAlterSyncStateSet, header, encodeSyncStateSet(proposal));
      return code === ResponseCode.SUCCESS ? decodeSyncStateSet(body) : 'failed';
    } catch {
      return 'failed';
    }
  }

  /** Goes to every controller, so that a new leader knows at once which brokers are alive. The next heartbeat replaces a lost one. */
  heartbeat(heartbeat: Heartbeat): void {
    const header = { ...this.names, ...heartbeat, electionPriority: this.options.settings.brokerElectionPriority, claimsSet: true };
    for (const address of this.addresses) {
      this.options.heartbeatClient.oneway(address, BrokerHeartbeat, header, { timeoutMs: CALL_TIMEOUT_MS }).catch(() => undefined);
    }
  }

  private async election(brokerId: number, designateElect: boolean, extensions?: IncompleteLog | { takeover: true }): Promise<boolean> {
    const { code } = await this.call(ControllerElectMaster, { ...this.stamped(), brokerId, designateElect, ...extensions });
    return code === ResponseCode.SUCCESS;
  }

  private stamped() {
    return { ...this.names, invokeTime: this.options.clock.now() };
  }

  private async call<C extends Command>(command: C, header: HeaderOf<C['request']>, body?: Buffer): Promise<Answer<C>> {
    const address = await this.leaderAddress();
    try {
      const answer = await this.options.client.invoke(address, command, header, { timeoutMs: CALL_TIMEOUT_MS, ...(body && { body }) });
      if (answer.code === ResponseCode.CONTROLLER_NOT_LEADER) throw refusal(command, answer);
      return answer;
    } catch (error) {
      if (this.leader?.address === address) this.leader = undefined;
      throw error;
    }
  }

  private async leaderAddress(): Promise<string> {
    const { clock, settings } = this.options;
    if (this.leader === undefined || clock.monotonic() - this.leader.foundMs >= settings.syncControllerMetadataPeriod) {
      this.leader = { address: await this.findLeader(), foundMs: clock.monotonic() };
    }
    return this.leader.address;
  }

  /** A controller that calls itself leader is preferred: the others may still name one that is lost. */
  private async findLeader(): Promise<string> {
    let named: string | undefined;
    const ask = async (address: string) => {
      const answer = await this.options.client.invoke(address, ControllerGetMetadataInfo, {}, { timeoutMs: CALL_TIMEOUT_MS });
      if (answer.code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
        throw new OperationFailed(
          'refused',
          `${address} is not a controller: controllerAddr must use the ports listed in controllerDLegerPeers`,
        );
      if (answer.code !== ResponseCode.SUCCESS) throw new OperationFailed('refused', `${address} responded with ${innerRefusal(answer)}`);
      if (answer.header.isLeader === true) return address;
      named ??= answer.header.controllerLeaderAddress;
      throw new OperationFailed('unavailable', `${address} is not the controller leader`);
    };
    try {
      return await Promise.any(this.addresses.map(ask));
    } catch (error) {
      if (named !== undefined && named !== '' && !this.addresses.includes(named)) return named;
      const reasons = (error as AggregateError).errors.map(messageOf).join('; ');
      throw new OperationFailed('unavailable', `failed to find the controller leader: ${reasons}`, { cause: error });
    }
  }
}
