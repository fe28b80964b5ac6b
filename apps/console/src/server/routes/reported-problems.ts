import type { ApplicationProblem, GroupMember } from 'rocketmq-core/client';
import type { ReportedProblem } from '../../api/index.js';

/** A frozen process cannot report anything, so its silence is a problem itself. */
export function problemsOfMember(group: string, { clientId, report, isUnresponsive }: GroupMember): readonly ApplicationProblem[] {
  if (isUnresponsive !== true) return report?.problems ?? [];
  const text = `the member ${clientId} of the group ${group} is not responding: check whether its process is frozen or its event loop is blocked`;
  return [{ kind: 'not-responding', group, text }];
}

/** @param group the full name, because a consumer reports it without its namespace */
export const reportedBy = (group: string, members: readonly GroupMember[]): ReportedProblem[] =>
  members.flatMap((member) =>
    problemsOfMember(group, member).map((problem) => ({
      ...problem,
      group: problem.group && group,
      clientIds: [member.clientId],
      reportingGroups: [group],
    })),
  );

/** Lists a problem once, however many consumers report it. @returns undefined if there are no problems */
export function merged(problems: readonly ReportedProblem[]): ReportedProblem[] | undefined {
  const distinct = new Map<string, ReportedProblem>();
  for (const problem of problems) {
    const key = JSON.stringify([problem.group, problem.text]);
    const all = (field: 'clientIds' | 'reportingGroups') => [
      ...new Set([...(distinct.get(key)?.[field] ?? []), ...(problem[field] ?? [])]),
    ];
    distinct.set(key, { ...problem, clientIds: all('clientIds'), reportingGroups: all('reportingGroups').sort() });
  }
  return distinct.size === 0 ? undefined : [...distinct.values()];
}
