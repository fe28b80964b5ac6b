import { RequestRejected } from '../../base/index.js';
import {
  AWAITS_NAME,
  encodeEpochEntryCache,
  encodeHARuntimeInfo,
  ExchangeBrokerHaInfo,
  GetBrokerEpochCache,
  GetBrokerHaStatus,
  NotifyBrokerRoleChanged,
  ResponseCode,
} from '../../protocol/index.js';
import { isMaster } from '../config/broker-config.js';
import { serve, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';

/** Requests of other replicas, of controllers, and of administrators about them. */
export const replicationRequests = {
  /** A master names its addresses. A slave takes those in a request only as a reason to look its master up, so that no client can redirect it. */
  ExchangeBrokerHaInfo: serve(ExchangeBrokerHaInfo, 'admin', anyBroker, ({ header }, { role, config, identity }) => {
    if (header.masterHaAddress !== undefined) role.findMaster?.();
    if (header.masterHaAddress !== undefined || !isMaster(config)) return { code: ResponseCode.SUCCESS, header: {} };
    const { address: masterAddress, haAddress: masterHaAddress } = identity();
    return { code: ResponseCode.SUCCESS, header: { masterAddress, masterHaAddress, masterFlushOffset: 0 } };
  }),

  GetBrokerHaStatus: serve(GetBrokerHaStatus, 'admin', anyBroker, ({ ext }, { role }) => {
    if (ext.has(AWAITS_NAME)) role.expectSuccessor?.();
    return { code: ResponseCode.SUCCESS, body: encodeHARuntimeInfo(role.runtimeInfo()) };
  }),

  GetBrokerEpochCache: serve(GetBrokerEpochCache, 'admin', anyBroker, (_, { assignment }) => {
    if (assignment === undefined)
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'epochs are available only with enableControllerMode=true');
    return { code: ResponseCode.SUCCESS, body: encodeEpochEntryCache(assignment.epochs()) };
  }),

  /** As Java, a broker outside controller mode ignores it. */
  NotifyBrokerRoleChanged: serve(NotifyBrokerRoleChanged, 'admin', anyBroker, ({ header, body }, { assignment }) => {
    assignment?.roleChanged(header, body);
    return { code: ResponseCode.SUCCESS };
  }),
} satisfies Requests<'assignment' | 'config' | 'identity' | 'role'>;
