import type { HeartbeatData } from '../../protocol/index.js';
import { isCallRefused } from '../errors.js';
import { INNER_PRODUCER_GROUP } from '../reserved-names.js';

/** The remark with which Apache 5.5.1 refuses a heartbeat that names no group, if access control is enabled. */
const NAMES_NO_GROUP = 'authorization context is empty';

/**
 * Sends a heartbeat without groups, which tests the credentials, needs no policy and changes nothing. A server that insists on a group is given the
 * inner producer, which every Java client has. That needs no policy either, but registers the producer.
 * @param send throws CallRefused if the server refuses the heartbeat
 */
export function sendEmptyHeartbeat<T>(send: (data: HeartbeatData) => Promise<T>, clientID = ''): Promise<T> {
  const empty = { clientID, heartbeatFingerprint: 0, withoutSub: false, producerDataSet: [], consumerDataSet: [] };
  return send(empty).catch((error: unknown) => {
    if (!isCallRefused(error) || !error.message.includes(NAMES_NO_GROUP)) throw error;
    return send({ ...empty, producerDataSet: [{ groupName: INNER_PRODUCER_GROUP }] });
  });
}
