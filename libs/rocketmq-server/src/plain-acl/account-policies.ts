import { DLQ_PREFIX, TRACE_TOPIC } from 'rocketmq-core/internal/protocol';

interface PolicyEntry {
  readonly resource: string;
  readonly actions: readonly string[];
  readonly decision: 'Allow' | 'Deny';
}

/** An account of RocketMQ 4.x as a user with its policies, in the words of `mqadmin`. */
export interface MigratedUser {
  readonly username: string;
  readonly password: string;
  readonly userType: 'Super' | 'Normal';
  readonly policies: readonly { readonly policyType: 'Custom' | 'Default'; readonly entries: readonly PolicyEntry[] }[];
}

/** `DENY` is the empty list. */
export type Permission = readonly ('Pub' | 'Sub')[];

/** The permissions for topics, or for groups. A listed name is judged by its own permission alone. */
interface PermissionTable {
  readonly listed: ReadonlyMap<string, Permission>;
  readonly others: Permission;
}

export interface Account {
  readonly isAdmin: boolean;
  /** Whether `topicPerms` or `groupPerms` has a line. */
  readonly hasLists: boolean;
  readonly topics: PermissionTable;
  readonly groups: PermissionTable;
}

const administration: readonly PolicyEntry[] = [
  { resource: 'Cluster:*', actions: ['All'], decision: 'Allow' },
  { resource: '*', actions: ['Create', 'Update', 'Delete'], decision: 'Allow' },
];

/**
 * Policies that let a user send and consume exactly where PlainPermissionManager of 4.9 lets the account. Java's AuthMigrator gives more: it makes
 * every admin a super user, and adds the default permission to that of a listed name.
 */
export function rightsOf({ isAdmin, hasLists, topics, groups }: Account): Pick<MigratedUser, 'userType' | 'policies'> {
  // 4.x applies the permissions to an admin, too, as soon as it has a list.
  if (isAdmin && !hasLists) return { userType: 'Super', policies: [] };
  const entryOf = (resource: string, permission: Permission): PolicyEntry => {
    if (permission.length === 0) return { resource, actions: isAdmin ? ['Pub', 'Sub', 'Get'] : ['All'], decision: 'Deny' };
    // 4.x lets a consumer read the offsets and members of what it consumes.
    return { resource, actions: permission.includes('Sub') ? [...permission, 'Get'] : permission, decision: 'Allow' };
  };
  const custom: PolicyEntry[] = [];
  // In 4.x the dead letters of a group are a topic like any other. For an action without an entry, their group would decide.
  const deadLetters = `Topic:${DLQ_PREFIX}*`;
  const fallback = [entryOf(deadLetters, topics.others)];
  if (topics.others.length === 1)
    fallback.push({ resource: deadLetters, actions: topics.others.includes('Pub') ? ['Sub', 'Get'] : ['Pub'], decision: 'Deny' });
  for (const [type, { listed, others }] of [['Topic', topics] as const, ['Group', groups] as const]) {
    fallback.push(entryOf(`${type}:*`, others));
    for (const [name, permission] of listed) {
      custom.push(entryOf(`${type}:${name}`, permission));
      // An action that the listed entry does not name would reach the entry for all names.
      if (permission.length > 0 && others.some((action) => !permission.includes(action))) fallback.push(entryOf(`${type}:${name}`, []));
    }
  }
  // Since 4.9.4 every account may write traces.
  if (!topics.listed.has(TRACE_TOPIC) && !topics.others.includes('Pub')) custom.push(entryOf(`Topic:${TRACE_TOPIC}`, ['Pub']));
  const policies = [
    { policyType: 'Custom', entries: custom },
    { policyType: 'Default', entries: isAdmin ? [...fallback, ...administration] : fallback },
  ] as const;
  return { userType: 'Normal', policies: policies.filter(({ entries }) => entries.length > 0) };
}
