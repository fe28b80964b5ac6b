import { isDeepStrictEqual } from 'node:util';
import {
  type AclInfo,
  AUTO_CREATE_TOPIC,
  AuthCreateAcl,
  AuthCreateUser,
  AuthUpdateUser,
  type BrokerMetadata,
  encodeAclInfo,
  encodeUserInfo,
  type ExportedOffset,
  GetMinOffset,
  UpdateAndCreateTopic,
  type UserInfo,
} from '../../../protocol/index.js';
import { AclAdmin } from '../acls.js';
import type { AdminCall } from '../admin-call.js';
import { type BrokerAddress, unlessCallRefused } from '../cluster-result.js';
import { GroupAdmin } from '../groups.js';
import { setOffset } from '../set-offset.js';
import { attributeChange, TopicAdmin } from '../topics.js';
import { UserAdmin } from '../users.js';
import { denialConflict, isPlan, withCurrentGrants } from './grants.js';
import type { ImportOptions, ImportRun, Verdict } from './import-run.js';
import { isChosen, MetadataReader } from './metadata-reader.js';

type Attributes = ReadonlyMap<string, string>;

/** Only the differences, because brokers refuse to set a fixed attribute again. */
function attributeChanges(wanted: Attributes, current: Attributes = new Map()): Attributes {
  const changes = new Map<string, string>();
  for (const [name, value] of wanted) if (current.get(name) !== value) changes.set(`+${name}`, value);
  for (const name of current.keys()) if (!wanted.has(name)) changes.set(`-${name}`, '');
  return changes;
}

/** The lists of mqadmin write an attribute as `+name`. */
function withPlainAttributes<T extends { readonly attributes: Attributes }>(row: T): T {
  return { ...row, attributes: new Map([...row.attributes].map(([name, value]) => [name.replace(/^\+/, ''), value])) };
}

const policyLines = ({ policies = [] }: AclInfo): string[] =>
  policies.flatMap(({ policyType, entries = [] }) =>
    entries.map(({ resource, decision, actions = [], sourceIps = [] }) =>
      JSON.stringify([policyType, resource, decision, actions.toSorted(), sourceIps.toSorted()]),
    ),
  );

function hasPolicies(acl: AclInfo, current: AclInfo): boolean {
  const lines = new Set(policyLines(current));
  return policyLines(acl).every((line) => lines.has(line));
}

function userException({ password }: UserInfo, current: UserInfo | undefined): Verdict | undefined {
  // A change could lock out this import, or the other servers of the cluster.
  if (current?.userType === 'Super') return { outcome: 'kept', reason: 'an import never modifies an existing super user' };
  return current === undefined && !password ? { outcome: 'failed', reason: 'the export contains no password for this user' } : undefined;
}

/** Brings the rows of one exported broker to a master, by requests that Apache's brokers serve too. */
export class BrokerImport {
  private readonly reader: MetadataReader;
  private readonly options: ImportOptions;
  private readonly runningGroups = new Map<string, boolean>();

  constructor(
    private readonly call: AdminCall,
    private readonly broker: BrokerAddress,
    private readonly run: ImportRun,
  ) {
    this.options = run.options;
    this.reader = new MetadataReader(call, broker, run.options);
  }

  /** Each table needs those before it. */
  async apply(metadata: BrokerMetadata): Promise<void> {
    if (isChosen('topics', this.options)) await this.topics(metadata);
    if (isChosen('groups', this.options)) await this.groups(metadata);
    if (isChosen('offsets', this.options)) await this.offsets(metadata);
    if (isChosen('users', this.options)) await this.users(metadata);
  }

  private topics({ topics }: BrokerMetadata): Promise<void> {
    const { call, options } = this;
    const { brokerName, address } = this.broker;
    return this.run.apply(brokerName, {
      table: 'topics',
      rows: topics.map(withPlainAttributes),
      existing: async () => (await new TopicAdmin(call).configs(address, options)).values(),
      nameOf: ({ topicName }) => topicName,
      isSame: isDeepStrictEqual,
      exception: ({ topicName, readQueueNums }, current) =>
        readQueueNums < (current?.readQueueNums ?? 0)
          ? { outcome: 'kept', reason: 'reducing the number of queues would make stored messages unreadable' }
          : this.run.orderedTopics.get(topicName),
      put({ topicName: topic, ...config }, current) {
        const attributes = [...attributeChanges(config.attributes, current?.attributes)].map(attributeChange).join(',');
        return call.broker(address, UpdateAndCreateTopic, { ...config, topic, defaultTopic: AUTO_CREATE_TOPIC, attributes }, options);
      },
    });
  }

  private async groups({ groups, forbiddenReads, consumeModes }: BrokerMetadata): Promise<void> {
    const { call, options, reader, run, broker: target } = this;
    const admin = new GroupAdmin(call, new TopicAdmin(call));
    await run.apply(target.brokerName, {
      table: 'groups',
      rows: groups.map(withPlainAttributes),
      existing: async () => (await reader.groups()).groups,
      nameOf: ({ groupName }) => groupName,
      isSame: (group, current) => isDeepStrictEqual({ ...group, subscriptionDataSet: undefined }, current),
      put: (group, current) =>
        admin.put({ ...group, attributes: attributeChanges(group.attributes, current?.attributes) }, target, options),
    });
    await run.apply(target.brokerName, {
      table: 'forbiddenReads',
      rows: forbiddenReads,
      existing: async () => (await reader.groups()).forbiddenReads,
      nameOf: ({ group, topic }) => `${topic}@${group}`,
      isSame: isDeepStrictEqual,
      put: ({ group, topic }) => admin.setMayRead(group, topic, false, { ...options, target }),
    });
    await run.apply(target.brokerName, {
      table: 'consumeModes',
      rows: consumeModes,
      existing: () => reader.consumeModes(),
      nameOf: ({ consumerGroup, topic }) => `${topic}@${consumerGroup}`,
      isSame: isDeepStrictEqual,
      put: ({ consumerGroup, topic, mode, popShareQueueNum }) =>
        admin.setConsumeMode(consumerGroup, topic, mode, { ...options, target, popShareQueueNum }),
    });
  }

  private offsets({ offsets }: BrokerMetadata): Promise<void> {
    return this.run.apply(this.broker.brokerName, {
      table: 'offsets',
      rows: offsets,
      existing: () => this.reader.offsets(),
      nameOf: ({ group, topic, queueId }) => `${topic}@${group} queue ${queueId}`,
      isSame: ({ offset }, current) => offset === current.offset,
      exception: (row, current) => (this.options.forceOffsets === true ? undefined : this.adjustOffset(row, current)),
      effect: (row, current) => this.describeRewind(row, current),
      put: (row) => this.commit(row),
    });
  }

  private async describeRewind({ group, offset }: ExportedOffset, current: ExportedOffset): Promise<string | undefined> {
    const count = current.offset - offset;
    if (count <= 0) return undefined;
    const subject = (await this.isRunning(group)) ? 'the running group' : 'the group';
    return `${subject} moves back from offset ${current.offset} to ${offset}, and consumes ${count} ${count === 1 ? 'message' : 'messages'} again`;
  }

  /** A user may have the permission to import offsets without that to list the members of a group. */
  private async isRunning(group: string): Promise<boolean> {
    const { call, broker, options, runningGroups } = this;
    if (!runningGroups.has(group)) {
      const members = await new GroupAdmin(call, new TopicAdmin(call)).connections(group, broker.address, options).catch(unlessCallRefused);
      runningGroups.set(group, members !== undefined);
    }
    return runningGroups.get(group) === true;
  }

  /** In a queue with other messages, the group would skip as many as it had consumed at the old broker. */
  private async adjustOffset(row: ExportedOffset, current: ExportedOffset | undefined): Promise<Verdict | undefined> {
    const { topic, queueId, offset, lastMessageId } = row;
    if (lastMessageId !== undefined && lastMessageId === (await this.reader.lastMessageId(row))) return undefined;
    const { header } = await this.call.broker(this.broker.address, GetMinOffset, { topic, queueId }, this.options);
    const start = Math.max(0, header.offset ?? 0);
    if (offset <= start) return undefined;
    const reason = `the message before offset ${offset} is missing or different in the target queue`;
    if (current !== undefined) return { outcome: 'kept', reason };
    if (this.options.dryRun !== true) await this.commit({ ...row, offset: start });
    return { outcome: 'adjusted', reason: `${reason}, so the group starts at offset ${start}` };
  }

  private commit({ group: consumerGroup, topic, queueId, offset: commitOffset }: ExportedOffset): Promise<unknown> {
    return setOffset(this.call, this.broker.address, { consumerGroup, topic, queueId, commitOffset }, this.options);
  }

  private async users(metadata: BrokerMetadata): Promise<void> {
    const { users, acls } = metadata;
    const { call, options, run } = this;
    const { brokerName, address } = this.broker;
    await run.apply(brokerName, {
      table: 'users',
      rows: users,
      existing: () => new UserAdmin(call).list(address, options),
      nameOf: ({ username = '' }) => username,
      isSame: (user, current) => isDeepStrictEqual({ ...user, password: user.password || current.password }, current),
      exception: userException,
      put(user, current) {
        const body = encodeUserInfo({ ...user, password: user.password || undefined });
        return call.broker(
          address,
          current === undefined ? AuthCreateUser : AuthUpdateUser,
          { username: user.username },
          { ...options, body },
        );
      },
    });
    const onlyAdds = isPlan(metadata);
    const wanted = (acl: AclInfo, current: AclInfo | undefined) => (onlyAdds ? withCurrentGrants(acl, current) : acl);
    // One request for each user, so that no `Allow` holds without a `Deny` that the broker has refused.
    await run.apply(brokerName, {
      table: 'acls',
      rows: acls,
      existing: () => new AclAdmin(call).list(address, options),
      nameOf: ({ subject = '' }) => subject,
      isSame: (acl, current) => hasPolicies(wanted(acl, current), current),
      ...(onlyAdds && { exception: denialConflict }),
      put: (acl, current) =>
        call.broker(address, AuthCreateAcl, { subject: acl.subject }, { ...options, body: encodeAclInfo(wanted(acl, current)) }),
    });
  }
}
