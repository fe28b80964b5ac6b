import { enumeration, int, intMap, list, long, map, string } from './body-kinds.js';
import { always, defineBody, maybe, type BodyOf } from './define-body.js';

// What the controllers of this project send to each other and keep on disk. Apache's controllers use DLedger or JRaft instead.

const Replica = defineBody('Replica', {
  address: always(string, ''),
  /** Identifies the broker that applied for the id, so that it may repeat its request. */
  checkCode: always(string, ''),
});

const ReplicaSet = defineBody('ReplicaSet', {
  cluster: always(string, ''),
  /** By broker id. */
  replicas: always(intMap(Replica.kind), new Map()),
  nextBrokerId: always(long, 1),
  masterId: maybe(long),
  masterEpoch: always(int, 0),
  syncStateSet: always(list(long), []),
  syncStateSetEpoch: always(int, 0),
  /** A recent confirm offset of the master. A shorter log has lost acknowledged messages. */
  confirmOffset: maybe(long),
  /** The replicas that were in sync before a master that no slave has joined yet. Kafka calls them eligible leader replicas. */
  eligible: maybe(list(long)),
  /** The end of the log of that master, once it has said that it changes nothing while it is alone. */
  loneEnd: maybe(long),
});
export type ReplicaSet = BodyOf<typeof ReplicaSet>;

const Version = defineBody('Version', { term: always(long, 0), index: always(long, 0) });
const unwritten = { term: 0, index: 0 };

export const ControllerMessage = defineBody('ControllerMessage', {
  kind: maybe(enumeration(['pre-vote', 'pre-voted', 'vote', 'voted', 'append', 'appended', 'recover', 'state'])),
  from: always(string, ''),
  to: always(string, ''),
  term: always(long, 0),
  version: always(Version.kind, unwritten),
  /** By broker name. */
  value: maybe(map(ReplicaSet.kind)),
  nonce: maybe(int),
});

export const ControllerState = defineBody('ControllerState', {
  /** Name of the group and ids of its members. */
  membership: always(string, ''),
  term: always(long, 0),
  vote: maybe(string),
  version: always(Version.kind, unwritten),
  value: always(map(ReplicaSet.kind), new Map()),
});
