import { YamlFile } from './yaml-file.js';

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

export interface PlainAcl {
  readonly users: readonly MigratedUser[];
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

const permissions: ReadonlyMap<string, Omit<PolicyEntry, 'resource'>> = new Map([
  ['DENY', { actions: ['All'], decision: 'Deny' }],
  ['PUB', { actions: ['Pub'], decision: 'Allow' }],
  ['SUB', { actions: ['Sub'], decision: 'Allow' }],
  ['PUB|SUB', { actions: ['Pub', 'Sub'], decision: 'Allow' }],
  ['SUB|PUB', { actions: ['Pub', 'Sub'], decision: 'Allow' }],
]);

/**
 * Reads a `plain_acl.yml`. As Java: AuthMigrator.
 * @throws Error that names the line
 */
export function readPlainAcl(path: string, text: string): PlainAcl {
  const file = new YamlFile(path, text);
  const { accounts, globalWhiteRemoteAddresses } = file.fields(file.root, fileKeys);
  const read = file.items(accounts).map((account) => readAccount(file, account));
  const ofAll = file.items(globalWhiteRemoteAddresses).map((address) => file.text(address));
  const whiteAddresses = [...ofAll, ...read.map(({ whiteAddress }) => whiteAddress)].filter((address) => address !== undefined);
  return { users: read.map(({ user }) => user), whiteAddresses };
}

function readAccount(file: YamlFile, node: unknown): { readonly user: MigratedUser; readonly whiteAddress: string | undefined } {
  const fields = file.fields(node, accountKeys);
  const username = file.text(fields.accessKey)?.trim() ?? '';
  const password = file.text(fields.secretKey) ?? '';
  if (username === '' || password.trim() === '') throw file.problem(node, 'an account needs an accessKey and a secretKey');
  const custom = [...resourcePermissions(file, 'Topic', fields.topicPerms), ...resourcePermissions(file, 'Group', fields.groupPerms)];
  const fallback = [
    ...defaultPermission(file, 'Topic', fields.defaultTopicPerm),
    ...defaultPermission(file, 'Group', fields.defaultGroupPerm),
  ];
  const policies = [
    { policyType: 'Custom', entries: custom },
    { policyType: 'Default', entries: fallback },
  ] as const;
  const isAdmin = /^(true|yes|on)$/i.test(file.text(fields.admin) ?? '');
  return {
    user: { username, password, userType: isAdmin ? 'Super' : 'Normal', policies: policies.filter(({ entries }) => entries.length > 0) },
    whiteAddress: file.text(fields.whiteRemoteAddress),
  };
}

/** `topicA=PUB|SUB` in each line. */
function resourcePermissions(file: YamlFile, type: 'Topic' | 'Group', list: unknown): PolicyEntry[] {
  return file.items(list).map((item) => {
    const [name = '', permission, ...more] = (file.text(item) ?? '').split('=').map((part) => part.trim());
    if (name === '' || name.includes('*') || permission === undefined || more.length > 0)
      throw file.problem(item, `a name and a permission expected, as in ${type.toLowerCase()}A=PUB|SUB`);
    const resource = type === 'Group' ? name.replace(/^%RETRY%/, '') : name;
    return { resource: `${type}:${resource}`, ...permissionOf(file, item, permission) };
  });
}

function defaultPermission(file: YamlFile, type: 'Topic' | 'Group', node: unknown): PolicyEntry[] {
  const permission = file.text(node)?.trim() ?? '';
  return permission === '' ? [] : [{ resource: `${type}:*`, ...permissionOf(file, node, permission) }];
}

/** RocketMQ 4.x denies everything for a permission that it does not know; AuthMigrator would allow everything. */
function permissionOf(file: YamlFile, node: unknown, text: string): Omit<PolicyEntry, 'resource'> {
  const permission = permissions.get(text);
  if (permission === undefined) throw file.problem(node, `the permission is not one of ${[...permissions.keys()].join(', ')}`);
  return permission;
}
