import type { AclInfo, BrokerMetadata } from '../../../protocol/index.js';
import type { Verdict } from './import-run.js';

const isCustom = ({ policyType = 'Custom' }: { readonly policyType?: string | undefined }) => policyType.toLowerCase() === 'custom';
const isAllowed = ({ decision }: { readonly decision?: string | undefined }) => decision?.toLowerCase() === 'allow';
const entriesOf = (acl: AclInfo | undefined) => (acl?.policies ?? []).filter(isCustom).flatMap(({ entries = [] }) => entries);

/**
 * A cluster plan lists what one application needs, whereas an export describes all that a user may do. The file of a plan carries no mark, so a plan is
 * recognised by its form: it names no broker, defines no user, and only allows.
 */
export const isPlan = ({ brokerName, users, acls }: BrokerMetadata): boolean =>
  brokerName === '' &&
  users.length === 0 &&
  acls.every(({ policies = [] }) => policies.every(isCustom)) &&
  acls.flatMap(entriesOf).every((entry) => isAllowed(entry) && entry.sourceIps === undefined);

/** A broker replaces the entry of a resource as a whole, so each entry has to repeat the actions and source addresses that the user has. */
export function withCurrentGrants(acl: AclInfo, current: AclInfo | undefined): AclInfo {
  const granted = entriesOf(current).filter(isAllowed);
  const entries = entriesOf(acl).map((entry) => {
    const old = granted.find(({ resource }) => resource === entry.resource);
    if (old === undefined) return entry;
    const { actions = [] } = old;
    return actions.includes('All') ? old : { ...old, actions: [...new Set([...actions, ...(entry.actions ?? [])])] };
  });
  return { ...acl, policies: [{ policyType: 'Custom', entries }] };
}

/** One entry cannot both allow and deny, and replacing a denial could allow more than the plan asks for. */
export function denialConflict(acl: AclInfo, current: AclInfo | undefined): Verdict | undefined {
  const wanted = new Set(entriesOf(acl).map(({ resource }) => resource));
  const denied = entriesOf(current).find((entry) => !isAllowed(entry) && wanted.has(entry.resource));
  return (
    denied && { outcome: 'failed', reason: `the user has a Deny policy for ${denied.resource}: remove it with deleteAcl, and import again` }
  );
}
