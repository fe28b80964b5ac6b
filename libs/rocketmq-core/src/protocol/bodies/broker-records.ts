import { list, string } from './body-kinds.js';
import { always, type BodyOf, defineBody, maybe } from './define-body.js';

/**
 * The KV namespace in which our name servers keep a `BrokerRecord` under the name of each broker. The value for a broker that has been removed from
 * its cluster is `NO_QUEUES`.
 */
export const BROKER_RECORDS_NAMESPACE = 'NEST_BROKER_RECORDS';

/** If a request for a route or for the list of brokers has this ext field, our name servers answer with `AbsentBrokers` in the same field. */
export const ABSENT_BROKERS = 'absentBrokers';

const place = {
  cluster: always(string, ''),
  brokerName: always(string, ''),
  /** The last address of the master. */
  address: always(string, ''),
};

export const BrokerRecord = defineBody('BrokerRecord', {
  ...place,
  /** Only the latest one. */
  starts: maybe(list(string)),
  storeId: always(string, ''),
  topics: always(list(string), []),
});
export type BrokerRecord = BodyOf<typeof BrokerRecord>;

export const AbsentBrokers = defineBody('AbsentBrokers', { brokers: always(list(defineBody('AbsentBroker', place).kind), []) });
