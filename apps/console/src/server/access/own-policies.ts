import type { AdminCallLimits, AdminClient } from 'rocketmq-core/client';
import { commandByCode, isRetryTopic, type AclInfo, type PermissionQuestion } from 'rocketmq-core/internal/protocol';

/** @param name undefined: some resource of the type */
function covers(resource: string, { type, name }: PermissionQuestion): boolean {
  if (resource === '*') return true;
  if (name === undefined) return resource.startsWith(`${type}:`);
  return resource.endsWith('*') ? `${type}:${name}`.startsWith(resource.slice(0, -1)) : resource === `${type}:${name}`;
}

function entriesFor({ policies = [] }: AclInfo, question: PermissionQuestion) {
  const needed = ['All', ...(commandByCode(question.code)?.accessRule?.actions ?? [])];
  return policies
    .flatMap(({ policyType, entries = [] }) => entries.map((entry) => ({ ...entry, policyType })))
    .filter(({ resource = '', actions = [] }) => covers(resource, question) && actions.some((action) => needed.includes(action)));
}

/** True only when a refusal is impossible. */
function mustPass(acl: AclInfo, question: PermissionQuestion): boolean {
  const matching = entriesFor(acl, question);
  return matching.every(({ decision }) => decision === 'Allow') && matching.some(({ sourceIps = [] }) => sourceIps.length === 0);
}

/** False only when a refusal is certain, whatever the address of the console and the precedence among patterns. */
function mayPass(acl: AclInfo, question: PermissionQuestion): boolean {
  const { type, name } = question;
  // A broker judges such a topic by its group.
  if (type === 'Topic' && isRetryTopic(name ?? '')) return true;
  const matching = entriesFor(acl, question);
  const isDenied = matching.some(
    ({ decision, policyType, resource, sourceIps = [] }) =>
      decision === 'Deny' && policyType === 'Custom' && resource === `${type}:${name ?? ''}` && sourceIps.length === 0,
  );
  return !isDenied && matching.some(({ decision }) => decision === 'Allow');
}

/**
 * For brokers that answer no questions about permissions, as Apache's.
 * @returns whether a request of the user passes, or undefined if only the broker can tell
 * @throws CallRefused for a user without `Get` on the cluster, OperationFailed
 */
export async function readOwnPolicies(
  { cluster, users, acls }: AdminClient,
  username: string,
  address: string,
  limits: AdminCallLimits,
): Promise<(question: PermissionQuestion) => boolean | undefined> {
  const userType = (await users.get(username, address, { ...limits, omitPasswords: true }))?.userType;
  if (userType !== 'Normal') return () => (userType === 'Super' ? true : undefined);
  const [settings, acl = {}] = await Promise.all([cluster.settings(address, limits), acls.get(username, address, limits)]);
  if (settings.get('authorizationEnabled') !== 'true') return () => true;
  const uncheckedCodes = settings.get('authorizationWhitelist')?.split(',').map(Number) ?? [];
  return (question) => {
    if (uncheckedCodes.includes(question.code) || mustPass(acl, question)) return true;
    return mayPass(acl, question) ? undefined : false;
  };
}
