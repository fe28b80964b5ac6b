import { crc32, RequestRejected } from '../../base/index.js';
import {
  ABSENT_BROKERS,
  AddWritePermOfBroker,
  ALL_TOPICS_FIELD,
  BrokerHeartbeat,
  decodeDataVersion,
  decodeRegisterBrokerBody,
  decodeTopicConfigSerializeWrapper,
  encodeClusterInfo,
  encodeDataVersion,
  encodeGetBrokerMemberGroupResponseBody,
  encodeKVTable,
  GetBrokerClusterInfo,
  GetBrokerMemberGroup,
  initialDataVersion,
  MASTER_CLAIM,
  MasterClaim,
  NAME_REGAINED,
  NAME_TAKEN,
  need,
  QueryDataVersion,
  RegisterBroker,
  ResponseCode,
  sameDataVersion,
  UnregisterBroker,
  VersionGate,
  WipeWritePermOfBroker,
} from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';
import type { Registration } from '../broker-registry.js';
import { ORDER_TOPIC_NAMESPACE, READ_ONLY_NAMESPACE } from '../tables/kv-table.js';
import { serve, type Requests } from './serve.js';

/** Ext field of a registration; Java's row has no field for it. */
const ZONE_NAME = '__ZONE_NAME';

const REFUSALS = {
  incomplete: 'register broker failed',
  outdated: 'a broker at another address has the same brokerName and brokerId, and a newer epoch',
};

/** Brokers registering, giving signs of life and leaving; lists of them, and their write permission. */
export const brokerRequests = {
  RegisterBroker: serve(RegisterBroker, 'default', async (request, { arbiter, kv, config }) => {
    const { header, ext, peer } = request;
    const registration = {
      ...contentOf(request),
      cluster: need(header, 'clusterName'),
      brokerName: need(header, 'brokerName'),
      brokerId: need(header, 'brokerId'),
      address: need(header, 'brokerAddr'),
      haServerAddr: header.haServerAddr ?? '',
      hasAllTopics: ext.has(ALL_TOPICS_FIELD),
      zoneName: ext.get(ZONE_NAME),
      heartbeatTimeoutMs: header.heartbeatTimeoutMillis,
      enableActingMaster: header.enableActingMaster,
      peerId: peer.id,
    };
    const outcome = await arbiter.register(registration, peer, claimOf(ext));
    if (outcome.kind === 'duplicate')
      return { code: ResponseCode.SYSTEM_ERROR, remark: outcome.reason, ext: new Map([[NAME_TAKEN, 'true']]) };
    if (outcome.kind === 'name-taken') return { code: ResponseCode.SYSTEM_ERROR, remark: outcome.reason };
    if (outcome.kind !== 'registered') return { code: ResponseCode.SYSTEM_ERROR, remark: REFUSALS[outcome.kind] };
    const { masterAddr, haServerAddr } = outcome;
    const orders = config.returnOrderTopicConfigToBroker ? kv.all(ORDER_TOPIC_NAMESPACE) : undefined;
    return {
      code: ResponseCode.SUCCESS,
      header: { masterAddr, haServerAddr },
      body: orders && encodeKVTable({ table: orders }),
      ...(outcome.claim && { ext: claimFields(outcome.claim, outcome.hadOtherStore) }),
    };
  }),

  UnregisterBroker: serve(UnregisterBroker, 'default', ({ header, ext, peer }, { arbiter }) => {
    const key = { cluster: need(header, 'clusterName'), address: need(header, 'brokerAddr') };
    arbiter.unregister(key, need(header, 'brokerName'), peer, claimOf(ext));
    return { code: ResponseCode.SUCCESS };
  }),

  BrokerHeartbeat: serve(BrokerHeartbeat, 'default', ({ header }, { registry }) => {
    registry.touch({ cluster: need(header, 'clusterName'), address: need(header, 'brokerAddr') });
    return { code: ResponseCode.SUCCESS };
  }),

  /** Whether a broker has to register again; a sign of life too. */
  QueryDataVersion: serve(QueryDataVersion, 'default', ({ header, body }, { registry }) => {
    const key = { cluster: need(header, 'clusterName'), address: need(header, 'brokerAddr') };
    const known = registry.dataVersionOf(key);
    registry.touch(key);
    const changed = known === undefined || body === undefined || !sameDataVersion(known, decodeDataVersion(body));
    return { code: ResponseCode.SUCCESS, header: { changed }, body: known && encodeDataVersion(known) };
  }),

  /** Always with unquoted broker ids, whatever the version of the peer. */
  GetBrokerClusterInfo: serve(GetBrokerClusterInfo, 'default', ({ ext }, { routes, records }) => {
    const fields = new Map<string, string>(ext.has(ABSENT_BROKERS) ? [records.brokers.absentField()] : []);
    if (ext.has(MASTER_CLAIM)) fields.set(MASTER_CLAIM, 'true');
    return { code: ResponseCode.SUCCESS, body: encodeClusterInfo(routes.clusterInfo()), ...(fields.size > 0 && { ext: fields }) };
  }),

  GetBrokerMemberGroup: serve(GetBrokerMemberGroup, 'default', ({ header }, { routes }) => {
    const [cluster, brokerName] = [need(header, 'clusterName'), need(header, 'brokerName')];
    const group = { cluster, brokerName, brokerAddrs: routes.addressesOf(brokerName) };
    return { code: ResponseCode.SUCCESS, body: encodeGetBrokerMemberGroupResponseBody({ brokerMemberGroup: group }) };
  }),

  /**
   * As Java, it holds until the broker registers with another DataVersion, which a restart brings about. In a set with fail-over that would
   * be the next master, so there it holds until it is taken back.
   */
  WipeWritePermOfBroker: serve(WipeWritePermOfBroker, 'default', async (request, { routes, live, kv, saveKv, records }) => {
    const brokerName = need(request.header, 'brokerName');
    const wipeTopicCount = routes.wipeWritePerm(brokerName);
    records.changed();
    if (live.hasElections(brokerName)) {
      kv.put(READ_ONLY_NAMESPACE, brokerName, 'true');
      await saveKv(kv.content);
    }
    request.subject = { topics: wipeTopicCount };
    return { code: ResponseCode.SUCCESS, header: { wipeTopicCount } };
  }),

  /** As Java: every topic of the broker becomes readable and writable, whatever it was before. */
  AddWritePermOfBroker: serve(AddWritePermOfBroker, 'default', async (request, { routes, kv, saveKv, records }) => {
    const brokerName = need(request.header, 'brokerName');
    const addTopicCount = routes.addWritePerm(brokerName);
    records.changed();
    if (kv.delete(READ_ONLY_NAMESPACE, brokerName)) await saveKv(kv.content);
    request.subject = { topics: addTopicCount };
    return { code: ResponseCode.SUCCESS, header: { addTopicCount } };
  }),
} satisfies Requests<'arbiter' | 'config' | 'kv' | 'live' | 'records' | 'registry' | 'routes' | 'saveKv'>;

function claimOf(ext: ReadonlyMap<string, string>): MasterClaim | undefined {
  const text = ext.get(MASTER_CLAIM);
  return text === undefined ? undefined : MasterClaim.decode(text);
}

function claimFields(claim: MasterClaim, hadOtherStore = false): Map<string, string> {
  const fields = new Map([[MASTER_CLAIM, MasterClaim.encode(claim).toString()]]);
  return hadOtherStore ? fields.set(NAME_REGAINED, 'true') : fields;
}

type Content = Pick<Registration, 'topics' | 'dataVersion' | 'mappings' | 'filterServers'>;

function contentOf({ header, body, frame }: Request<typeof RegisterBroker>): Content {
  if (header.bodyCrc32 && crc32(body ?? Buffer.alloc(0)) !== header.bodyCrc32)
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'crc32 not match');
  if (body === undefined) return { topics: new Map(), dataVersion: initialDataVersion, mappings: new Map(), filterServers: [] };
  if (frame.version < VersionGate.REGISTER_BODY) {
    const { topicConfigTable, dataVersion } = decodeTopicConfigSerializeWrapper(body);
    return { topics: topicConfigTable, dataVersion, mappings: new Map(), filterServers: [] };
  }
  const decoded = decodeRegisterBrokerBody(body, { compressed: header.compressed, version: frame.version });
  const { topicConfigTable, dataVersion, topicQueueMappingInfoMap } = decoded.topicConfigSerializeWrapper;
  return { topics: topicConfigTable, dataVersion, mappings: topicQueueMappingInfoMap, filterServers: decoded.filterServerList };
}
