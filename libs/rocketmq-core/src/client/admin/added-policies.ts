import type { AclInfo } from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';

type Policy = NonNullable<AclInfo['policies']>[number];
type Entry = NonNullable<Policy['entries']>[number];

/** Brokers read the type of a resource in any case, and `Any:*` as `*`. */
const resourceKey = (resource = ''): string => resource.replace(/^\w+:/, (type) => type.toLowerCase()).replace(/^any:/, '');

const coversSources = ({ sourceIps: wide = [] }: Entry, { sourceIps: narrow = [] }: Entry): boolean =>
  wide.length === 0 || (narrow.length > 0 && narrow.every((source) => wide.includes(source)));

/** The actions of an entry that its replacement does not mention. */
export const omittedActions = (old: readonly string[] = [], actions: readonly string[] = []): string[] =>
  actions.includes('All') ? [] : old.filter((action) => !actions.includes(action));

function merged(added: Entry, old: Entry): Entry {
  if (resourceKey(added.resource) !== resourceKey(old.resource)) return added;
  const lifted = omittedActions(old.actions, added.actions);
  if (added.decision === 'Deny' && old.decision === 'Deny') return joinedDenial(added, old, lifted);
  if (lifted.length === 0) return added.decision === old.decision ? { ...added, sourceIps: added.sourceIps ?? old.sourceIps } : added;
  const loss = `the new policy would remove ${old.decision} ${lifted.join()} on ${old.resource}, because a user has only one policy for each resource`;
  const all = added.decision === old.decision ? `list all actions (${[...lifted, ...(added.actions ?? [])].join()}), or ` : '';
  throw new InvalidInput('actions', `${loss}: ${all}remove that policy first, or replace it with updateAcl`);
}

function joinedDenial(added: Entry, old: Entry, lifted: readonly string[]): Entry {
  const { actions = [] } = added;
  if (coversSources(added, old) && (lifted.length === 0 || coversSources(old, added)))
    return { ...added, actions: [...lifted, ...actions] };
  const denial = `${old.actions?.join()} on ${old.resource} from ${old.sourceIps?.join() || 'all addresses'}`;
  throw new InvalidInput(
    'sourceIps',
    `the new policy would lift the denial of ${denial}: include these actions and addresses, remove that policy first, or replace it with updateAcl`,
  );
}

/**
 * A broker replaces the entry of a resource as a whole, so a new entry has to repeat what it does not name: the actions of a denial, and the
 * addresses of a grant.
 * @throws InvalidInput if one entry cannot express both, or if it would remove an action
 */
export function withCurrentEntries(policies: readonly Policy[], current: AclInfo | undefined): Policy[] {
  return policies.map(({ policyType, entries = [] }) => {
    const old = (current?.policies ?? []).filter((policy) => policy.policyType === policyType).flatMap((policy) => policy.entries ?? []);
    return { policyType, entries: entries.map((entry) => old.reduce(merged, entry)) };
  });
}
