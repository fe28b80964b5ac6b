import { isRetryTopic, RETRY_PREFIX, TRACE_TOPIC } from 'rocketmq-core/internal/protocol';
import { rightsOf, type Account, type MigratedUser, type Permission } from './account-policies.js';
import { YamlFile } from './yaml-file.js';

export interface MigratedAccount {
  readonly user: MigratedUser;
  /** What a reader of the file would expect and the user does not get. */
  readonly differences: readonly string[];
  readonly whiteAddress: string | undefined;
}

export interface PlainAcl {
  readonly accounts: readonly MigratedAccount[];
  /** Clients at these addresses needed no signature. Users of 5.x always do. */
  readonly whiteAddresses: readonly string[];
}

const fileKeys = ['globalWhiteRemoteAddresses', 'accounts', 'dataVersion'] as const;
const accountKeys = [
  'accessKey',
  'secretKey',
  'whiteRemoteAddress',
  'admin',
  'defaultTopicPerm',
  'defaultGroupPerm',
  'topicPerms',
  'groupPerms',
] as const;

type AccountFields = Partial<Record<(typeof accountKeys)[number], unknown>>;

const permissions: ReadonlyMap<string, Permission> = new Map([
  ['DENY', []],
  ['PUB', ['Pub']],
  ['SUB', ['Sub']],
  ['PUB|SUB', ['Pub', 'Sub']],
  ['SUB|PUB', ['Pub', 'Sub']],
]);

/**
 * Reads a `plain_acl.yml`. As Java 4.9: PlainPermissionManager.
 * @throws Error that names the line
 */
export function readPlainAcl(path: string, text: string): PlainAcl {
  const file = new YamlFile(path, text);
  const { accounts, globalWhiteRemoteAddresses } = file.fields(file.root, fileKeys);
  const read = file.items(accounts).map((account) => readAccount(file, account));
  const ofAll = file.items(globalWhiteRemoteAddresses).map((address) => file.text(address));
  const whiteAddresses = [...ofAll, ...read.map(({ whiteAddress }) => whiteAddress)].filter((address) => address !== undefined);
  return { accounts: read, whiteAddresses };
}

function readAccount(file: YamlFile, node: unknown): MigratedAccount {
  const fields = file.fields(node, accountKeys);
  const username = file.text(fields.accessKey)?.trim() ?? '';
  const password = file.text(fields.secretKey) ?? '';
  if (username === '' || password.trim() === '') throw file.problem(node, 'an account must have an accessKey and a secretKey');
  const differences: string[] = [];
  const account = { isAdmin: /^(true|yes|on)$/i.test(file.text(fields.admin) ?? ''), ...readPermissions(file, fields, differences) };
  if (account.isAdmin && account.hasLists)
    differences.push(
      'this admin account has topicPerms or groupPerms, so it becomes a normal user with administrative permissions, not a super user',
    );
  if (account.topics.listed.get(TRACE_TOPIC)?.includes('Pub') === false)
    differences.push(`the topicPerms entry for ${TRACE_TOPIC} now prevents this account from writing message traces`);
  return { user: { username, password, ...rightsOf(account) }, differences, whiteAddress: file.text(fields.whiteRemoteAddress) };
}

/** 4.x keeps one table, in which a group stands as its retry topic. It reads the groups first, and the last line for a name counts. */
function readPermissions(file: YamlFile, fields: AccountFields, differences: string[]): Omit<Account, 'isAdmin'> {
  const [ofGroups, ofTopics] = [namedPermissions(file, 'group', fields.groupPerms), namedPermissions(file, 'topic', fields.topicPerms)];
  const [topics, groups] = [new Map<string, Permission>(), new Map<string, Permission>()];
  const put = (table: Map<string, Permission>, name: string, permission: Permission) => {
    if (table.has(name)) differences.push(`${name} is listed more than once, so only the last entry is used`);
    table.set(name, permission);
  };
  const ofGroup = (permission: Permission) => permission.filter((action) => action === 'Sub');
  for (const [name, permission] of ofGroups) {
    if (isRetryTopic(name)) differences.push(`${name} in groupPerms had no effect in RocketMQ 4.x and is not migrated`);
    else put(groups, name, ofGroup(permission));
  }
  for (const [name, permission] of ofTopics) {
    if (isRetryTopic(name)) put(groups, name.slice(RETRY_PREFIX.length), ofGroup(permission));
    else put(topics, name, permission);
  }
  return {
    hasLists: ofGroups.length + ofTopics.length > 0,
    topics: { listed: topics, others: defaultPermission(file, fields.defaultTopicPerm) },
    groups: { listed: groups, others: ofGroup(defaultPermission(file, fields.defaultGroupPerm)) },
  };
}

/** `topicA=PUB|SUB` in each line. */
function namedPermissions(file: YamlFile, what: 'topic' | 'group', list: unknown): (readonly [string, Permission])[] {
  return file.items(list).map((item) => {
    const [name = '', permission, ...more] = (file.text(item) ?? '').split('=').map((part) => part.trim());
    if (name === '' || name === RETRY_PREFIX || name.includes('*') || permission === undefined || more.length > 0)
      throw file.problem(item, `expected a name and a permission, as in ${what}A=PUB|SUB`);
    return [name, permissionOf(file, item, permission)];
  });
}

function defaultPermission(file: YamlFile, node: unknown): Permission {
  return permissionOf(file, node, file.text(node)?.trim() || 'DENY');
}

/** RocketMQ 4.x denies everything for a permission that it does not know; AuthMigrator would allow everything. */
function permissionOf(file: YamlFile, node: unknown, text: string): Permission {
  const permission = permissions.get(text);
  if (permission === undefined) throw file.problem(node, `the permission is not one of ${[...permissions.keys()].join(', ')}`);
  return permission;
}
