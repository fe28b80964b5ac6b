import { INT32_MAX, RequestRejected } from '../base/index.js';
import {
  BrokerHeartbeat,
  CleanBrokerData,
  ControllerAlterSyncStateSet,
  ControllerApplyBrokerId,
  ControllerElectMaster,
  ControllerGetNextBrokerId,
  ControllerGetReplicaInfo,
  ControllerGetSyncStateData,
  ControllerRegisterBroker,
  decodeBrokerNameList,
  decodeSyncStateSet,
  encodeBrokerReplicasInfo,
  encodeElectMasterResponseBody,
  encodeSyncStateSet,
  need,
  type ReplicaSet,
  ResponseCode,
} from '../protocol/index.js';
import { masterFields } from './coordinator.js';
import { serve } from './serve.js';
import { designate, elect } from './sets/election.js';
import { DEFAULT_HEARTBEAT_TIMEOUT_MS, type Liveness } from './sets/heartbeat-table.js';
import { alterSyncStateSet, applyBrokerId, FIRST_BROKER_ID, newSet, registerReplica, removeReplicas } from './sets/membership.js';

const {
  SUCCESS,
  CONTROLLER_BROKER_NEED_TO_BE_REGISTERED: UNREGISTERED,
  CONTROLLER_INVALID_CLEAN_BROKER_METADATA: NOT_CLEANED,
} = ResponseCode;
const TEXT_LENGTH_MAX = 300;

/** Requests about replica sets. Only the leader answers them, except heartbeats. */
export const setRequests = [
  serve(BrokerHeartbeat, 'heartbeat', ({ header, peer }, { heartbeats, clock }) => {
    const {
      epoch = 0,
      maxOffset = 0,
      confirmOffset = 0,
      electionPriority = INT32_MAX,
      heartbeatTimeoutMills: timeoutMs = DEFAULT_HEARTBEAT_TIMEOUT_MS,
      claimsSet = false,
      loneSetEpoch,
      minOffset,
      startsLate,
    } = header;
    const key = { brokerName: need(header, 'brokerName'), brokerId: need(header, 'brokerId') };
    heartbeats.beat(
      key,
      { epoch, maxOffset, confirmOffset, electionPriority, timeoutMs, claimsSet, loneSetEpoch, minOffset, startsLate },
      peer,
      clock.monotonic(),
    );
    return { code: SUCCESS };
  }),

  serve(ControllerGetNextBrokerId, 'default', ({ header }, { register }) => {
    const nextBrokerId = register.read().get(need(header, 'brokerName'))?.nextBrokerId ?? FIRST_BROKER_ID;
    return { code: SUCCESS, header: { ...header, nextBrokerId } };
  }),

  serve(ControllerApplyBrokerId, 'default', async ({ header }, { coordinator }) => {
    const [clusterName, brokerName] = [storable(header, 'clusterName'), storable(header, 'brokerName')];
    const [brokerId, checkCode] = [need(header, 'appliedBrokerId'), storable(header, 'registerCheckCode')];
    await coordinator.change(brokerName, (set = newSet(clusterName)) =>
      applyBrokerId(known(set, header, UNREGISTERED), brokerId, checkCode),
    );
    return { code: SUCCESS, header: { clusterName, brokerName } };
  }),

  serve(ControllerRegisterBroker, 'default', async ({ header, peer }, { coordinator, heartbeats, clock }) => {
    const [brokerName, brokerId, address] = [need(header, 'brokerName'), need(header, 'brokerId'), storable(header, 'brokerAddress')];
    const { after } = await coordinator.change(brokerName, (set, liveness) => {
      const next = registerReplica(known(set, header, UNREGISTERED), brokerId, address, liveness);
      heartbeats.expect({ brokerName, brokerId }, peer, clock.monotonic());
      return next;
    });
    const hasMaster = after.masterId !== undefined && !coordinator.livenessOf(brokerName).isDead(after.masterId);
    const fields = { clusterName: after.cluster, brokerName, ...(hasMaster && masterFields(after)) };
    return { code: SUCCESS, header: fields, body: encodeSyncStateSet(after) };
  }),

  serve(ControllerElectMaster, 'default', async ({ header, peer }, { coordinator, heartbeats, clock }) => {
    const brokerName = need(header, 'brokerName');
    const { incompleteId, epoch = 0, maxOffset = 0, minOffset, startsLate } = header;
    if (incompleteId !== undefined)
      heartbeats.reportIncomplete(
        { brokerName, brokerId: incompleteId },
        { epoch, maxOffset, minOffset, startsLate },
        peer,
        clock.monotonic(),
      );
    const { before, after } = await coordinator.change(brokerName, (set, liveness) => {
      if (header.designateElect !== true) return elect(known(set, header, UNREGISTERED), liveness);
      const brokerId = need(header, 'brokerId');
      const next = designate(known(set, header, UNREGISTERED), brokerId, liveness, header.takeover);
      if (!liveness.logs.has(brokerId)) heartbeats.expect({ brokerName, brokerId }, undefined, clock.monotonic());
      return next;
    });
    const { cluster, replicas, masterId, syncStateSet } = after;
    if (masterId === undefined) {
      const remark =
        syncStateSet.length === 0
          ? 'no master was elected: the new replica set is waiting for more replicas'
          : 'no in-sync replica with a complete log is sending heartbeats';
      return { code: ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, remark };
    }
    const brokerAddrs = new Map([...replicas].map(([id, { address }]) => [id, address]));
    // mqadmin 5.5.0 cannot read this body with unquoted ids.
    const body = encodeElectMasterResponseBody(
      { brokerMemberGroup: { cluster, brokerName, brokerAddrs }, syncStateSet },
      { quotedKeys: true },
    );
    const kept = { code: ResponseCode.CONTROLLER_MASTER_STILL_EXIST, remark: `broker ${masterId} is already the master` };
    return { code: SUCCESS, ...(after === before && kept), header: masterFields(after), body };
  }),

  serve(ControllerAlterSyncStateSet, 'default', async ({ header, body }, { coordinator }) => {
    const proposal = { ...decodeSyncStateSet(body), masterId: need(header, 'masterBrokerId'), masterEpoch: need(header, 'masterEpoch') };
    const { after } = await coordinator.change(need(header, 'brokerName'), (set, liveness) =>
      alterSyncStateSet(known(set, header, ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED), proposal, liveness),
    );
    return { code: SUCCESS, header: { newSyncStateSetEpoch: after.syncStateSetEpoch }, body: encodeSyncStateSet(after) };
  }),

  serve(ControllerGetReplicaInfo, 'default', ({ header }, { register }) => {
    const set = known(register.read().get(need(header, 'brokerName')), header, ResponseCode.CONTROLLER_BROKER_METADATA_NOT_EXIST);
    return { code: SUCCESS, header: masterFields(set), body: encodeSyncStateSet(set) };
  }),

  serve(ControllerGetSyncStateData, 'default', ({ body }, { register, coordinator }) => {
    const names = new Set(decodeBrokerNameList(body));
    const sets = [...register.read()].filter(([name]) => names.has(name));
    const replicasInfoTable = new Map(sets.map(([name, set]) => [name, replicasInfo(name, set, coordinator.livenessOf(name))]));
    return { code: SUCCESS, body: encodeBrokerReplicasInfo({ replicasInfoTable }) };
  }),

  serve(CleanBrokerData, 'default', async (request, { coordinator }) => {
    const { header } = request;
    const [brokerName, listed] = [need(header, 'brokerName'), header.brokerControllerIdsToClean?.trim() ?? ''];
    if (!/^(\d{1,15}(;|$))*$/.test(listed))
      throw new RequestRejected(NOT_CLEANED, 'brokerControllerIdsToClean is invalid: expected a list such as 1;2');
    await coordinator.change(brokerName, (found, liveness) => {
      const set = known(found, header, NOT_CLEANED);
      const ids = listed.match(/\d+/g)?.map(Number) ?? [...set.replicas.keys()];
      return removeReplicas(set, ids, (id) => header.isCleanLivingBroker === true || liveness.isDead(id));
    });
    request.subject = { ids: listed || 'all' };
    return { code: SUCCESS };
  }),
];

/** Some requests name no cluster, so a broker name belongs to one cluster only. @param code of the refusal when the set does not exist */
function known(
  set: ReplicaSet | undefined,
  names: { readonly clusterName?: string; readonly brokerName?: string },
  code: number,
): ReplicaSet {
  const { clusterName = '', brokerName = '' } = names;
  if (set === undefined)
    throw new RequestRejected(code, `the broker ${brokerName.slice(0, TEXT_LENGTH_MAX)} is not registered with the controller`);
  if (clusterName === '' || clusterName === set.cluster) return set;
  throw new RequestRejected(ResponseCode.CONTROLLER_INVALID_REQUEST, `broker ${brokerName} belongs to cluster ${set.cluster}`);
}

function storable<K extends string>(header: Readonly<Partial<Record<NoInfer<K>, string>>>, field: K): string {
  const value = header[field] ?? '';
  if (value !== '' && value.length <= TEXT_LENGTH_MAX) return value;
  throw new RequestRejected(ResponseCode.CONTROLLER_INVALID_REQUEST, `${field} must be between 1 and ${TEXT_LENGTH_MAX} characters long`);
}

function replicasInfo(brokerName: string, set: ReplicaSet, { alive }: Liveness) {
  const all = [...set.replicas].map(([brokerId, { address }]) => ({
    brokerName,
    brokerId,
    brokerAddress: address,
    alive: alive.has(brokerId),
  }));
  const inSyncReplicas = all.filter(({ brokerId }) => set.syncStateSet.includes(brokerId));
  return { ...masterFields(set), inSyncReplicas, notInSyncReplicas: all.filter((replica) => !inSyncReplicas.includes(replica)) };
}
