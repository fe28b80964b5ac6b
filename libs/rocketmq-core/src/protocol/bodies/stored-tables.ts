import { AclInfo, ConfiguredPassword, UserInfo } from './access.js';
import { int, intMap, list, map, offset } from './body-kinds.js';
import { always, defineBody } from './define-body.js';
import { SetMessageRequestModeRequestBody } from './pop.js';
import { SubscriptionGroupConfig } from './subscription-group.js';
import { TopicConfig } from './topic-config.js';

/** The tables that an import reads. Each file of `mqadmin exportMetadata`, and in the folder `config` of a store, has some of them. */
export const StoredTables = defineBody('StoredTables', {
  topicConfigTable: always(map(TopicConfig.kind), new Map()),
  subscriptionGroupTable: always(map(SubscriptionGroupConfig.kind), new Map()),
  forbiddenTable: always(map(map(int)), new Map()),
  messageRequestModeMap: always(map(map(SetMessageRequestModeRequestBody.kind)), new Map()),
  offsetTable: always(map(intMap(offset)), new Map()),
  users: always(list(UserInfo.kind), []),
  acls: always(list(AclInfo.kind), []),
  // Not imported, because it describes the settings of the broker that wrote the file.
  configuredPasswords: always(list(ConfiguredPassword.kind), []),
});
