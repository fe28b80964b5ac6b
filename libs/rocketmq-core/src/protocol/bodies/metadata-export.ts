// The file of `rocketmq export`. It has no keys that are numbers or objects, so it is standard JSON. docs/formats/backup.md
import { AclInfo, UserInfo } from './access.js';
import { int, list, map, offset, string } from './body-kinds.js';
import { SetMessageRequestModeRequestBody } from './pop.js';
import { always, defineBody, maybe, type BodyOf } from './define-body.js';
import { SubscriptionGroupConfig } from './subscription-group.js';
import { TopicConfig } from './topic-config.js';

const names = { group: always(string, ''), topic: always(string, '') };
const ForbiddenRead = defineBody('ForbiddenRead', names);

export const ExportedOffset = defineBody('ExportedOffset', {
  ...names,
  queueId: always(int, -1),
  offset: always(offset, -1),
  /** The id of the message before the offset. It shows whether the offset means the same on another broker. */
  lastMessageId: maybe(string),
});
export type ExportedOffset = BodyOf<typeof ExportedOffset>;

export const BrokerMetadata = defineBody('BrokerMetadata', {
  brokerName: always(string, ''),
  topics: always(list(TopicConfig.kind), []),
  groups: always(list(SubscriptionGroupConfig.kind), []),
  forbiddenReads: always(list(ForbiddenRead.kind), []),
  consumeModes: always(list(SetMessageRequestModeRequestBody.kind), []),
  offsets: always(list(ExportedOffset.kind), []),
  users: always(list(UserInfo.kind), []),
  acls: always(list(AclInfo.kind), []),
});
export type BrokerMetadata = BodyOf<typeof BrokerMetadata>;

export const MetadataExport = defineBody('MetadataExport', {
  format: always(int, 0),
  brokers: always(list(BrokerMetadata.kind), []),
  /** The fixed queues of topics with strict order, as name servers have them: `broker-a:4;broker-b:4`. */
  orderConf: always(map(string), new Map()),
});
export type MetadataExport = BodyOf<typeof MetadataExport>;
