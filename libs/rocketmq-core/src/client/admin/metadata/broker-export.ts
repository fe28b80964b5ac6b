import {
  type BrokerMetadata,
  type ExportedOffset,
  EXPORT_FIELD,
  isPredefinedGroup,
  isSystemGroup,
  ResponseCode,
  topicProblem,
} from '../../../protocol/index.js';
import { isCallRefused } from '../../errors.js';
import { AclAdmin } from '../acls.js';
import type { AdminCall } from '../admin-call.js';
import { topicKind } from '../catalog.js';
import type { BrokerAddress } from '../cluster-result.js';
import { TopicAdmin } from '../topics.js';
import { UserAdmin } from '../users.js';
import { isChosen, type MetadataOptions, MetadataReader } from './metadata-reader.js';

export interface ExportOptions extends MetadataOptions {
  /** Called for what a broker does not give out. */
  readonly onWarning?: (text: string) => void;
}

/** Apache 4 does not know the requests for users, and Apache 5 fails them when it has no store for users or policies. */
const NO_STORE: ReadonlySet<number> = new Set([ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.SYSTEM_ERROR]);

/** For the one request by which the broker logs the export: that of the users if they are included, so that the line mentions the passwords. */
const announced = (options: ExportOptions) => ({ ...options, ext: new Map([[EXPORT_FIELD, options.only?.join() ?? 'all']]) });

/** Leaves out what every broker makes for itself, and the remains of deleted topics and groups. */
export async function exportBroker(
  call: AdminCall,
  broker: BrokerAddress & { readonly cluster: string },
  options: ExportOptions,
): Promise<BrokerMetadata> {
  const reader = new MetadataReader(call, broker, options);
  const topics = [
    ...(await new TopicAdmin(call).configs(broker.address, isChosen('users', options) ? options : announced(options))).values(),
  ].filter(({ topicName }) => topicKind(topicName, [broker]) !== 'system' && topicProblem(topicName) === undefined);
  const { groups: allGroups, forbiddenReads } = await reader.groups();
  const groups = allGroups.filter(({ groupName }) => !isPredefinedGroup(groupName) && !isSystemGroup(groupName));
  const groupNames = new Set(groups.map(({ groupName }) => groupName));
  const queueCounts = new Map(topics.map((topic) => [topic.topicName, Math.max(topic.readQueueNums, topic.writeQueueNums)]));
  const exists = (group: string, topic: string, queueId = 0) => groupNames.has(group) && queueId < (queueCounts.get(topic) ?? 0);
  const withGroups = isChosen('groups', options);
  const allOffsets = isChosen('offsets', options) ? await reader.offsets() : [];
  const offsets = allOffsets.filter(({ group, topic, queueId, offset }) => exists(group, topic, queueId) && queueId >= 0 && offset >= 0);
  return {
    brokerName: broker.brokerName,
    topics: isChosen('topics', options) ? topics : [],
    groups: withGroups ? groups : [],
    forbiddenReads: withGroups ? forbiddenReads.filter(({ group }) => groupNames.has(group)) : [],
    consumeModes: withGroups ? (await reader.consumeModes()).filter(({ consumerGroup, topic }) => exists(consumerGroup, topic)) : [],
    offsets: await withMessageIds(offsets, reader, options),
    ...(isChosen('users', options) ? await exportUsers(call, broker, options) : { users: [], acls: [] }),
  };
}

async function withMessageIds(offsets: readonly ExportedOffset[], reader: MetadataReader, { progress }: MetadataOptions) {
  const advance = progress?.('offsets', offsets.length);
  const rows: ExportedOffset[] = [];
  for (const row of offsets) {
    rows.push({ ...row, lastMessageId: await reader.lastMessageId(row) });
    advance?.();
  }
  return rows;
}

async function exportUsers(call: AdminCall, { brokerName, address }: BrokerAddress, options: ExportOptions) {
  const without = (what: string) => (error: unknown) => {
    if (!isCallRefused(error) || !NO_STORE.has(error.responseCode)) throw error;
    options.onWarning?.(`failed to list the ${what} on ${brokerName}: ${error.message}`);
    return [];
  };
  const users = await new UserAdmin(call).list(address, announced(options)).catch(without('users'));
  if (users.some(({ password }) => !password))
    options.onWarning?.(
      `${brokerName} did not return user passwords: export as a super user over TLS or loopback, or add the passwords to the file by hand`,
    );
  return { users, acls: users.length === 0 ? [] : await new AclAdmin(call).list(address, options).catch(without('policies')) };
}
