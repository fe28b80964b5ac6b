import type { ApplicationProblem } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../../connection/rocketmq.connection.js';
import { KEYS_RETAINED } from '../../../supervision/advisory-problems.js';
import { WITHOUT_BACKLOG } from '../../../supervision/supervised-store.js';
import { backlogAgeMs } from './backlog-age.js';
import type { KeyTable } from './key-table.js';
import type { KeyUsers } from './key-users.js';

const REPORTED_DELAY_MS = 86_400_000;

export interface GroupBacklog {
  readonly group: string;
  readonly names: ReadonlySet<string> | undefined;
  readonly ageMs: number;
}

export async function backlogsOf(connection: RocketMQConnection, users: KeyUsers, signal?: AbortSignal): Promise<GroupBacklog[]> {
  const backlogs: GroupBacklog[] = [];
  for (const [group, names] of users) {
    const ageMs = group === WITHOUT_BACKLOG ? 0 : await backlogAgeMs(connection, group, signal);
    backlogs.push({ group, names, ageMs });
  }
  return backlogs;
}

const worstAgeOf = (backlogs: readonly GroupBacklog[]) => Math.max(0, ...backlogs.map(({ ageMs }) => ageMs));

/** A group whose names are unknown may store its keys under any name. */
function agesByName(backlogs: readonly GroupBacklog[]): Map<string, number> {
  const unknownMs = worstAgeOf(backlogs.filter(({ names }) => names === undefined));
  const ages = new Map<string, number>();
  for (const { names = [], ageMs } of backlogs) {
    for (const name of names) ages.set(name, Math.max(ages.get(name) ?? unknownMs, ageMs));
  }
  return ages;
}

function retainedKeysProblem(group: string): ApplicationProblem {
  const text =
    `the backlog of the consumer group ${group} has delayed the purge of idempotency keys by more than a day. ` +
    `Let the group catch up. If it is obsolete, run "rocketmq deleteSubGroup -g ${group} --force". ` +
    `If only one of its listeners has been removed, run "rocketmq group unsubscribe ${group} <topic>"`;
  return { kind: KEYS_RETAINED, text };
}

/** Purges the keys of each name by the worst backlog of the groups that store under it, and all other keys by the worst backlog of all. */
export class KeyPurge {
  /** As of the last purge. */
  problems: readonly ApplicationProblem[] = [];

  /** @returns how many keys were deleted */
  async run(keys: KeyTable<unknown>, backlogs: readonly GroupBacklog[], signal?: AbortSignal): Promise<number> {
    const worstMs = worstAgeOf(backlogs);
    let count = await keys.purge(signal, worstMs);
    const earlier = [...agesByName(backlogs)].filter(([, ageMs]) => ageMs < worstMs);
    if (earlier.length > 0) count += await keys.purgeGroups(new Map(earlier), signal);
    const problems: ApplicationProblem[] = [];
    for (const { group, names, ageMs } of backlogs) {
      // The age is only an upper bound, so a key that is overdue is the evidence.
      if (ageMs > REPORTED_DELAY_MS && (await keys.hasExpired(REPORTED_DELAY_MS, names))) problems.push(retainedKeysProblem(group));
    }
    this.problems = problems;
    return count;
  }
}
