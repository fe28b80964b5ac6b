import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import type { ReportedProblem } from '../api/contract.js';
import { useI18n } from '../i18n/index.js';
import { href } from '../navigation/route.js';
import { Cause } from './cause.js';
import { Panel } from './layout.js';
import { GroupLink } from './links.js';

interface ReportedProblemsProps {
  readonly problems: readonly ReportedProblem[] | undefined;
  readonly repair?: (problem: ReportedProblem) => ReactNode;
}

function Entry({ problem, children }: { problem: ReportedProblem; children: ReactNode }) {
  const { t } = useI18n();
  const { kind, text, group, clientIds, reportingGroups = clientIds, messageId, key, reason } = problem;
  return (
    <li>
      <div className="toolbar">
        <strong className="bad">{new Map(Object.entries(t.reported.kinds)).get(kind) ?? kind}</strong>
        {group && <GroupLink group={group} />}
        {key && (
          <span>
            {t.reported.key}: {key}
          </span>
        )}
      </div>
      {reason && <strong>{reason}</strong>}
      <Cause text={text} kind={kind}>
        <div>{text}</div>
      </Cause>
      <div className="toolbar">
        {clientIds.length > 0 && (
          <span className="muted" title={clientIds.join(', ')}>
            {t.reported.reportedBy}: {reportingGroups.join(', ')} ({t.reported.processes(clientIds.length)})
          </span>
        )}
        {(kind === 'undecided-transaction' || kind === 'abandoned-transaction') && <a href={href('waiting')}>{t.waiting.transactions}</a>}
        {messageId && <a href={href('messages', { find: messageId })}>{t.reported.find}</a>}
        {children}
      </div>
    </li>
  );
}

/** Begins with one failing message of each group, so that many of them do not hide another incident. */
export function ReportedProblems({ problems = [], repair }: ReportedProblemsProps) {
  const { t } = useI18n();
  const [showsAll, setShowsAll] = useState(false);
  if (problems.length === 0) return null;
  const isFirst = (problem: ReportedProblem) =>
    problems.find(({ kind, group }) => kind === problem.kind && group === problem.group) === problem;
  const shown = showsAll ? problems : problems.filter((problem) => problem.messageId === undefined || isFirst(problem));
  const more = problems.length - shown.length;
  return (
    <Panel
      title={t.reported.title}
      actions={
        more > 0 && (
          <Button size="small" onClick={() => setShowsAll(true)}>
            {t.common.andMore(more)}
          </Button>
        )
      }
    >
      <ul className="incidents" aria-label={t.reported.title}>
        {shown.map((problem) => (
          <Entry key={`${problem.group} ${problem.text}`} problem={problem}>
            {repair?.(problem)}
          </Entry>
        ))}
      </ul>
    </Panel>
  );
}
