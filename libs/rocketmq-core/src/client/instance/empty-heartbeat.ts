import type { HeartbeatData } from '../../protocol/index.js';
import { isCallRefused, NO_RESOURCE_REMARK } from '../errors.js';
import { INNER_PRODUCER_GROUP } from '../reserved-names.js';

/**
 * Sends a heartbeat without groups, which tests the credentials, needs no policy and changes nothing. Apache 5.5.1 may insist on a group, and then gets the
 * inner producer, which every Java client has. That needs no policy either, but registers the producer.
 * @param send throws CallRefused if the server refuses the heartbeat
 */
export function sendEmptyHeartbeat<T>(send: (data: HeartbeatData) => Promise<T>, clientID = ''): Promise<T> {
  const empty = { clientID, heartbeatFingerprint: 0, withoutSub: false, producerDataSet: [], consumerDataSet: [] };
  return send(empty).catch((error: unknown) => {
    if (!isCallRefused(error) || !error.message.includes(NO_RESOURCE_REMARK)) throw error;
    return send({ ...empty, producerDataSet: [{ groupName: INNER_PRODUCER_GROUP }] });
  });
}
