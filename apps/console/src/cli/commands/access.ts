import { type AclInfo, isNoPermission, type UserInfo } from 'rocketmq-core/client';
import { omittedActions } from 'rocketmq-core/internal/client';
import { defineCommand, optional, required, type ValuesOf } from '../definition/command.js';
import { NotFound, UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { expected, listOf, name, oneOf, text, type ValueType } from '../definition/values.js';
import { askBrokers, changeBrokers, type Target, targetOptions } from './lookups.js';
import { noteUnmatched } from './unmatched.js';

const subjectUser: ValueType<string> = {
  placeholder: 'User:name',
  parse: (word) => /^User:(.+)$/i.exec(word.trim())?.[1] ?? expected('User:name'),
};
/** Spelled as brokers list it, so that the two can be compared. */
const resourcePattern: ValueType<string> = {
  placeholder: 'resource',
  parse: (word) =>
    name
      .parse(word)
      .replace(/^\w+:/, (type) => type.charAt(0).toUpperCase() + type.slice(1).toLowerCase())
      .replace(/^Any:\*$/, '*'),
};
const actionNames = ['All', 'Pub', 'Sub', 'Create', 'Update', 'Delete', 'Get', 'List'] as const;

const userOptions = { ...targetOptions, username: required('u', name, 'the username') };
const subjectOptions = { ...targetOptions, subject: required('s', subjectUser, 'the user that the policies apply to') };
const userTypeOption = optional('t', oneOf('Normal', 'Super'), 'the user type; a super user has all permissions');
/** Dropping a value of one of these options would leave access in place that the operator meant to revoke. */
const refusesOverrides = [...Object.keys(targetOptions), 'username', 'subject', 'resources', 'actions'];
const PASSWORD_HELP = 'the password; use - to read it from stdin, which keeps it out of the process list';

async function passwordOf(session: Session, option: string): Promise<string> {
  const password = (await session.valueOrStdin(option)).toString().trim();
  if (password === '') throw new UsageError('the password must not be empty');
  return password;
}

/** As in mqadmin, a change goes to the slaves too, because each broker stores its users itself. */
const changeAccess = (session: Session, target: Target, row: object, change: (broker: { address: string }) => Promise<void>) =>
  changeBrokers(session, target, 'masters and slaves', (address) => change({ address }).then(() => row));

/** For `catch`: a user may have the permission to change access without that to inspect it. */
function unlessDenied(error: unknown): undefined {
  if (!isNoPermission(error)) throw error;
  return undefined;
}

/** A slave that has already copied a change of the operator's own account no longer accepts the operator's credentials. */
async function hasCopiedOwnChange({ admin, credentials }: Session, username: string, address: string): Promise<boolean> {
  if (credentials?.accessKey !== username) return false;
  return (await admin.cluster.brokers()).some((broker) => broker.address === address && broker.role === 'slave');
}

/** @returns a row for each broker, and the names of the users before the change if they may be listed */
async function changeUser(
  session: Session,
  { username, ...target }: ValuesOf<typeof userOptions>,
  change: (broker: { address: string }) => Promise<void>,
) {
  const lists: (readonly UserInfo[])[] = [];
  const rows = await changeAccess(session, target, {}, async (broker) => {
    const users = await session.admin.users.list(broker.address, { omitPasswords: true }).catch(unlessDenied);
    await change(broker).catch(async (error: unknown) => {
      const followsMaster = target.brokerAddr === undefined && isNoPermission(error);
      if (!followsMaster || !(await hasCopiedOwnChange(session, username, broker.address))) throw error;
    });
    if (users !== undefined) lists.push(users);
  });
  if (lists.flat().some((user) => user.username === username && user.userType === 'Super'))
    session.output.note(
      `separate name servers have their own users, which were not changed. If ${username} is their initAuthenticationUser, change that setting on ` +
        'each of them and restart them. Until then, they accept the old password',
    );
  return { rows, usernames: lists.length === 0 ? undefined : lists.flat().flatMap((user) => user.username ?? []) };
}

/** Without the passwords, which a broker may send to a super user. */
async function userRows(session: Session, target: Target, ask: (address: string) => Promise<readonly (UserInfo | undefined)[]>) {
  const rows = await askBrokers(session, target, 'masters', async (address) =>
    (await ask(address))
      .filter((user) => user !== undefined)
      .map(({ username, userType, userStatus }) => ({ address, username, userType, userStatus })),
  );
  return rows.flat();
}

const policiesOf = (address: string, { subject, policies = [] }: AclInfo = {}) =>
  policies.flatMap(({ policyType, entries = [] }) =>
    entries.map(({ resource, actions, sourceIps, decision }) => ({ address, subject, policyType, resource, actions, sourceIps, decision })),
  );

const listUser = defineCommand({
  name: 'listUser',
  summary: 'List the users',
  options: { ...targetOptions, filter: optional('f', text, 'list only users whose name contains this text') },
  run: ({ filter, ...target }, session) =>
    userRows(session, target, (address) => session.admin.users.list(address, { filter, omitPasswords: true })),
});

const getUser = defineCommand({
  name: 'getUser',
  summary: 'Show a user',
  options: userOptions,
  async run({ username, ...target }, session) {
    const rows = await userRows(session, target, async (address) => [
      await session.admin.users.get(username, address, { omitPasswords: true }),
    ]);
    if (rows.length === 0) throw new NotFound(`user ${username} does not exist`);
    return rows;
  },
});

const createUser = defineCommand({
  name: 'createUser',
  summary: 'Create a user',
  options: { ...userOptions, password: required('p', text, PASSWORD_HELP), userType: userTypeOption },
  async run({ username, password, userType, ...target }, session) {
    const user = { username, userType, password: await passwordOf(session, password) };
    return changeAccess(session, target, { created: username }, (broker) => session.admin.users.create(user, broker));
  },
});

const updateUser = defineCommand({
  name: 'updateUser',
  refusesOverrides,
  summary: 'Change the password, type or status of a user',
  options: {
    ...userOptions,
    password: optional('p', text, PASSWORD_HELP),
    userType: userTypeOption,
    userStatus: optional('s', oneOf('enable', 'disable'), 'whether the user may log in'),
  },
  async run({ username, password, userType, userStatus, ...target }, session) {
    if ((password ?? userType ?? userStatus) === undefined) throw new UsageError('specify what to change with -p, -t or -s');
    const user = { username, userType, userStatus, password: password === undefined ? undefined : await passwordOf(session, password) };
    const { rows } = await changeUser(session, { ...target, username }, (broker) => session.admin.users.update(user, broker));
    return rows.map((row) => ({ ...row, updated: username }));
  },
});

const deleteUser = defineCommand({
  name: 'deleteUser',
  refusesOverrides,
  summary: 'Delete a user and its policies',
  options: userOptions,
  async run(choice, session) {
    const { username } = choice;
    const { rows, usernames } = await changeUser(session, choice, (broker) => session.admin.users.delete(username, broker));
    if (usernames === undefined || usernames.includes(username)) return rows.map((row) => ({ ...row, deleted: username }));
    noteUnmatched(session, 'user', username, usernames);
    return rows.map((row) => ({ ...row, notFound: username }));
  },
});

const listAcl = defineCommand({
  name: 'listAcl',
  summary: 'List the policies of all users',
  options: {
    ...targetOptions,
    subject: optional('s', text, 'list only policies whose subject contains this text'),
    resource: optional('r', text, 'list only policies whose resource contains this text'),
  },
  async run({ subject, resource, ...target }, session) {
    const ask = async (address: string) =>
      (await session.admin.acls.list(address, { subject, resource })).flatMap((acl) => policiesOf(address, acl));
    return (await askBrokers(session, target, 'masters', ask)).flat();
  },
});

const getAcl = defineCommand({
  name: 'getAcl',
  summary: "List a user's policies",
  options: subjectOptions,
  async run({ subject, ...target }, session) {
    const ask = async (address: string) => policiesOf(address, await session.admin.acls.get(subject, address));
    return (await askBrokers(session, target, 'masters', ask)).flat();
  },
});

/** @returns undefined if the user is unknown or the policies may not be read */
const currentPolicies = ({ admin }: Session, subject: string, address: string) =>
  admin.acls.get(subject, address).then((acl) => policiesOf(address, acl), unlessDenied);

type PolicyRow = ReturnType<typeof policiesOf>[number];

/** As in mqadmin, a resource on the command line never means a `Default` policy. */
const isFor = (policy: PolicyRow, resource: string) => policy.policyType !== 'Default' && policy.resource === resource;

const ANY = 'any';

const policyOptions = {
  ...subjectOptions,
  resources: required('r', listOf(resourcePattern), 'comma-separated resources, such as Topic:orders*,Group:billing'),
  actions: required('a', listOf(oneOf(...actionNames)), `comma-separated actions: ${actionNames.join(', ')}`),
  decision: required('d', oneOf('Allow', 'Deny'), 'whether to allow or deny the actions'),
  sourceIp: optional(
    'i',
    listOf(name),
    `apply the policy only to clients at these IP addresses or CIDR blocks; ${ANY} lifts an earlier limit`,
  ),
};

/** @param replaces whether the policies may remove actions */
async function putPolicies(session: Session, choice: ValuesOf<typeof policyOptions>, replaces: boolean) {
  const { subject, resources, actions, decision, sourceIp, ...target } = choice;
  const sourceIps = sourceIp?.join() === ANY ? [] : sourceIp;
  const notes = new Set<string>();
  const rows = await changeAccess(session, target, { username: subject, updated: resources }, async (broker) => {
    const current = await currentPolicies(session, subject, broker.address);
    // `put` then fails with the broker's own reason, which may also be that the user is unknown.
    if (current === undefined && !replaces)
      notes.add('createAcl has to read the current policies, which needs Get on the cluster; updateAcl replaces them unread');
    const policies = resources.map((resource) => ({ resource, old: current?.find((policy) => isFor(policy, resource)) }));
    const addressesOf = (old?: PolicyRow) => sourceIps ?? (replaces && old?.decision === decision ? old.sourceIps : undefined);
    const settings = policies.map(({ resource, old }) => ({ resource, actions, decision, sourceIps: addressesOf(old) }));
    await session.admin.acls.put(subject, settings, broker, { keepDenials: !replaces });
    if (current === undefined) notes.add('any earlier policies for these resources were replaced; checking them needs Get on the cluster');
    for (const { resource, old } of policies) {
      const removed = old?.decision !== decision ? (old?.actions ?? []) : replaces ? omittedActions(old.actions, actions) : [];
      if (removed.length > 0) notes.add(`the new policy has removed ${old?.decision} ${removed.join()} on ${resource}`);
    }
  });
  for (const note of notes) session.output.note(note);
  return rows;
}

const createAcl = defineCommand({
  name: 'createAcl',
  refusesOverrides,
  summary: 'Grant or deny a user access to resources',
  options: policyOptions,
  run: (choice, session) => putPolicies(session, choice, false),
});

const updateAcl = defineCommand({
  name: 'updateAcl',
  refusesOverrides,
  summary: "Replace the actions in a user's policies for the given resources",
  options: policyOptions,
  run: (choice, session) => putPolicies(session, choice, true),
});

async function deletePolicies(session: Session, target: Target, subject: string, resources: readonly string[]) {
  const deleted = new Set<string>();
  const remaining: PolicyRow[] = [];
  const rows = await changeAccess(session, target, { username: subject }, async (broker) => {
    const current = await currentPolicies(session, subject, broker.address);
    const exists = (resource: string) => current?.some((policy) => isFor(policy, resource)) ?? true;
    // The broker checks the form of the unmatched resources too. They go first, because it refuses any deletion once the last policy is gone.
    for (const resource of new Set([...resources.filter((one) => !exists(one)), ...resources])) {
      await session.admin.acls.delete(subject, { resource, target: broker });
      if (exists(resource)) deleted.add(resource);
    }
    remaining.push(...(current ?? []).filter((policy) => !resources.some((resource) => isFor(policy, resource))));
  });
  const unmatched = rows.length === 0 ? [] : resources.filter((resource) => !deleted.has(resource));
  const names = remaining.map(({ resource = '', policyType }) => (policyType === 'Default' ? `${resource} (a Default policy)` : resource));
  for (const resource of unmatched) noteUnmatched(session, `policy of ${subject} for`, resource, names);
  const outcome = {
    ...(deleted.size > 0 && { deleted: [...deleted].join() }),
    ...(unmatched.length > 0 && { notFound: unmatched.join() }),
  };
  return rows.map((row) => ({ ...row, ...outcome }));
}

const deleteAcl = defineCommand({
  name: 'deleteAcl',
  refusesOverrides,
  summary: "Delete some or all of a user's policies",
  options: {
    ...subjectOptions,
    resources: optional('r', listOf(resourcePattern), 'delete only the policies for these comma-separated resources'),
  },
  run({ subject, resources, ...target }, session) {
    if (resources !== undefined) return deletePolicies(session, target, subject, resources);
    return changeAccess(session, target, { username: subject, deleted: 'all policies' }, (broker) =>
      session.admin.acls.delete(subject, { target: broker }),
    );
  },
});

export const accessCommands = [listUser, getUser, createUser, updateUser, deleteUser, listAcl, getAcl, createAcl, updateAcl, deleteAcl];
