import { DLQ_PREFIX, isDlqTopic } from '../protocol/index.js';
import type { Action, Need } from './access-control.js';
import { needOfOwner } from './needs.js';
import { compareResourcePatterns, matchesResource, type ResourcePattern } from './resource-pattern.js';
import { isInRange, type SourceRange } from './source-range.js';

/** `Custom` policies come first; `Default` ones count only when none of them matches. */
export const policyTypes = ['Custom', 'Default'] as const;
export type PolicyType = (typeof policyTypes)[number];

export const decisions = ['Allow', 'Deny'] as const;
export type Decision = (typeof decisions)[number];

export interface PolicyEntry {
  readonly resource: ResourcePattern;
  readonly actions: readonly Action[];
  /** Empty for clients at any address. */
  readonly sources: readonly SourceRange[];
  readonly decision: Decision;
}

/** What a user may do. As Java: Acl. */
export interface Policy {
  readonly policyType: PolicyType;
  readonly entries: readonly PolicyEntry[];
}

function appliesTo({ resource, actions, sources }: PolicyEntry, need: Need, ip: Buffer): boolean {
  return (
    matchesResource(resource, need) &&
    (need.actions.includes('Any') || need.actions.some((action) => actions.includes(action) || actions.includes('All'))) &&
    (sources.length === 0 || sources.some((source) => isInRange(ip, source)))
  );
}

function comparePolicyEntries(a: PolicyEntry, b: PolicyEntry): number {
  return compareResourcePatterns(a.resource, b.resource) || Number(b.decision === 'Deny') - Number(a.decision === 'Deny');
}

/** The policies of a user in the order in which they count. As Java 5.5.0: AclAuthorizationHandler, which sorts them for each request. */
export class Permissions {
  private readonly byType: readonly (readonly PolicyEntry[])[];

  constructor(policies: readonly Policy[]) {
    this.byType = policyTypes.map((type) =>
      policies
        .filter(({ policyType }) => policyType === type)
        .flatMap(({ entries }) => entries)
        .sort(comparePolicyEntries),
    );
  }

  /** @returns undefined when no policy applies, which denies as well */
  decide(need: Need, ip: Buffer): Decision | undefined {
    return need.type === 'Topic' && isDlqTopic(need.name) ? this.decideDeadLetters(need, ip) : this.entryFor(need, ip)?.decision;
  }

  /**
   * Apache judges a dead-letter topic as a topic, and policies that were written for release 0.2.0 name only its group. Both forms open it. A pattern
   * for all topics or all groups does not open it alone, because it holds messages of topics that the user may be denied.
   */
  private decideDeadLetters(need: Need, ip: Buffer): Decision | undefined {
    const ofTopic = this.entryFor(need, ip);
    if (ofTopic?.resource.type === 'Topic' && (ofTopic.resource.match !== 'any' || ofTopic.decision === 'Deny')) return ofTopic.decision;
    const ofGroup = this.entryFor(needOfOwner(need.name.slice(DLQ_PREFIX.length), need.actions), ip);
    return ofGroup !== undefined && onlyFreesGroupNames(ofGroup) && ofTopic?.decision !== 'Allow' ? undefined : ofGroup?.decision;
  }

  private entryFor(need: Need, ip: Buffer): PolicyEntry | undefined {
    for (const entries of this.byType) {
      const first = entries.find((entry) => appliesTo(entry, need, ip));
      if (first !== undefined) return first;
    }
    return undefined;
  }
}

/** `Sub` on `Group:*` lets a consumer choose any group name. With `Get` it is the permission of an operator who inspects all groups. */
function onlyFreesGroupNames({ resource, actions, decision }: PolicyEntry): boolean {
  return decision === 'Allow' && resource.match === 'any' && !actions.includes('Get') && !actions.includes('All');
}
