import type { CommandDefinition } from '../definition/command.js';
import { accessCommands } from './access.js';
import { backupCommands } from './backup.js';
import { clientCommands } from './clients.js';
import { clusterCommands } from './cluster.js';
import { deadLetterCommands } from './dead-letters.js';
import { groupCommands } from './groups.js';
import { subscriptionCommands } from './subscriptions.js';
import { queryCommands } from './message-queries.js';
import { scanCommands } from './message-scans.js';
import { metadataCommands } from './metadata.js';
import { offsetCommands } from './offsets.js';
import { replicationCommands } from './replication.js';
import { scalingCommands } from './scaling.js';
import { sendMessage } from './send.js';
import { story } from './story.js';
import { tail } from './tail.js';
import { topicChangeCommands } from './topic-changes.js';
import { topicCommands } from './topics.js';

/** By their heading in the help. Names, letters and defaults are those of rocketmq-tools 5.5.0. */
export const commandGroups: Readonly<Record<string, readonly CommandDefinition[]>> = {
  Cluster: [...clusterCommands, ...scalingCommands],
  Topics: [...topicCommands, ...topicChangeCommands],
  'Consumer groups': [...groupCommands, ...subscriptionCommands, ...offsetCommands],
  Clients: clientCommands,
  Messages: [sendMessage, tail, story, ...queryCommands, ...scanCommands],
  'Dead letters': deadLetterCommands,
  'Users and permissions': accessCommands,
  Replication: replicationCommands,
  'Backup and export': [...backupCommands, ...metadataCommands],
};
