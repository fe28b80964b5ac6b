import { type AdminCallLimits, type AdminClient, isRetryTopic } from 'rocketmq-core/client';
import { type AclInfo, commandByCode, type PermissionQuestion } from 'rocketmq-core/protocol';

/** @param name undefined: some resource of the type */
function covers(resource: string, { type, name }: PermissionQuestion): boolean {
  if (resource === '*') return true;
  if (name === undefined) return resource.startsWith(`${type}:`);
  return resource.endsWith('*') ? `${type}:${name}`.startsWith(resource.slice(0, -1)) : resource === `${type}:${name}`;
}

/** False only when a refusal is certain, whatever the address of the console and the precedence among patterns. */
function mayPass({ policies = [] }: AclInfo, question: PermissionQuestion): boolean {
  const { code, type, name } = question;
  // A broker judges such a topic by its group.
  if (type === 'Topic' && isRetryTopic(name ?? '')) return true;
  const needed = ['All', ...(commandByCode(code)?.accessRule?.actions ?? [])];
  const matching = policies
    .flatMap(({ policyType, entries = [] }) => entries.map((entry) => ({ ...entry, policyType })))
    .filter(({ resource = '', actions = [] }) => covers(resource, question) && actions.some((action) => needed.includes(action)));
  const isDenied = matching.some(
    ({ decision, policyType, resource, sourceIps = [] }) =>
      decision === 'Deny' && policyType === 'Custom' && resource === `${type}:${name ?? ''}` && sourceIps.length === 0,
  );
  return !isDenied && matching.some(({ decision }) => decision === 'Allow');
}

/**
 * For brokers that answer no questions about permissions, as Apache's.
 * @returns whether a request of the user may pass
 * @throws CallRefused for a user without `Get` on the cluster, OperationFailed
 */
export async function readOwnPolicies(
  { cluster, users, acls }: AdminClient,
  username: string,
  address: string,
  limits: AdminCallLimits,
): Promise<(question: PermissionQuestion) => boolean> {
  if ((await users.get(username, address, limits))?.userType !== 'Normal') return () => true;
  const [settings, acl = {}] = await Promise.all([cluster.settings(address, limits), acls.get(username, address, limits)]);
  if (settings.get('authorizationEnabled') !== 'true') return () => true;
  const uncheckedCodes = settings.get('authorizationWhitelist')?.split(',').map(Number) ?? [];
  return (question) => uncheckedCodes.includes(question.code) || mayPass(acl, question);
}
