import { Checkbox, Radio } from 'antd';
import { useState } from 'react';
import { rowButton } from '../../components/action-dialog.js';
import { useColumns } from '../../components/columns.js';
import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { cardHeight, FailureCard, useIsNarrow } from '../../components/narrow.js';
import { Badge } from '../../components/status.js';
import type { DeadLetterRow, Input, LetterState } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useAllowed } from '../../api/permissions.js';
import { useI18n } from '../../i18n/index.js';
import { LetterActions, StateBadge } from '../../message/letter-actions.js';
import { messageKey, useMessageColumns } from '../../message/message-columns.js';
import { type Filter, useFilter } from '../../message/message-filter.js';
import { MessageSearch } from '../../message/message-search.js';
import { useRoute } from '../../navigation/route.js';
import { DismissDialog, ResendDialog } from './letter-dialogs.js';
import { ResendJobs } from './resend-jobs.js';

type Rows = readonly DeadLetterRow[];

const listedReasons = 8;
const views = ['pending', 'resent', 'dismissed', 'all'] as const;

/** The most frequent reasons, each a link to its letters. */
function Reasons(input: Input<'GET dead-letters/reasons'>) {
  const { t, format } = useI18n();
  const { params, hrefWith } = useRoute();
  const { reasons = [], truncated, scanned } = useApi('GET dead-letters/reasons', input, polling.rare).data ?? {};
  if (reasons.length === 0 && !params.pattern) return null;
  return (
    <div className="toolbar reasons">
      <span className="muted">{truncated ? t.letters.reasonsOfNewest(format.number(scanned)) : t.letters.reasons}</span>
      {reasons.slice(0, listedReasons).map(({ pattern, count }) => (
        <a key={pattern} href={hrefWith({ pattern })} title={pattern} aria-current={pattern === params.pattern}>
          <Badge tone="bad">{`${count} × ${pattern}`}</Badge>
        </a>
      ))}
      {reasons.length > listedReasons && <span className="muted">{t.common.andMore(reasons.length - listedReasons)}</span>}
      {params.pattern && <a href={hrefWith({ pattern: undefined })}>{t.letters.anyReason}</a>}
    </div>
  );
}

/** Only listed rows count as selected, and a change of its state deselects a row. */
function useSelection(group: string) {
  const { t, format } = useI18n();
  const [keys, setKeys] = useState<ReadonlySet<string>>(new Set());
  const keyOf = (row: DeadLetterRow) => `${row.state} ${messageKey(row)}`;
  const isSelected = (row: DeadLetterRow) => keys.has(keyOf(row));
  const select = (rows: Rows) => setKeys(new Set(rows.map(keyOf)));
  const column = (rows: Rows): Column<DeadLetterRow> => {
    const hasAll = rows.every(isSelected);
    const toggle = (row: DeadLetterRow) => select(rows.filter((other) => isSelected(other) !== (other === row)));
    return {
      title: t.common.select,
      width: 46,
      header: (
        <Checkbox
          aria-label={t.common.selectAll}
          checked={hasAll}
          indeterminate={!hasAll && rows.some(isSelected)}
          onChange={() => select(hasAll ? [] : rows)}
        />
      ),
      render: (row) => <Checkbox aria-label={t.common.select} checked={isSelected(row)} onChange={() => toggle(row)} />,
    };
  };
  const actions = (rows: Rows) => {
    const letters = rows.filter(isSelected);
    const label = t.letters.selected(format.number(letters.length));
    return (
      letters.length > 0 && (
        <div className="toolbar selection" role="group" aria-label={label}>
          <strong>{label}</strong>
          <LetterActions group={group} letters={letters} button={{ size: 'small' }} />
        </div>
      )
    );
  };
  return { column, actions };
}

function useLetterColumns(group: string, state: LetterState | undefined): (rows: Rows) => Column<DeadLetterRow>[] {
  const readOnly = !useAllowed({ action: 'changeLetters', group });
  const { t, format } = useI18n();
  const { stored, keys, body } = useMessageColumns();
  const { topic, number } = useColumns();
  const actions: Column<DeadLetterRow> = {
    title: t.common.actions,
    width: 150,
    render: (row) => <LetterActions group={group} letters={[row]} button={rowButton} />,
  };
  // A laptop has no room for a second column of times.
  const stateOf = (row: DeadLetterRow) => (
    <span title={row.stateAt === undefined ? undefined : format.time(row.stateAt)}>
      <StateBadge state={row.state} />
    </span>
  );
  const card = (row: DeadLetterRow) => (
    <FailureCard
      subject={row.keys.join(' ') || row.topic}
      actions={actions.render?.(row)}
      reason={row.reason ?? body.render(row)}
      details={
        <>
          {stored.render(row)}
          {state === 'pending' ? <span>{row.topic}</span> : <StateBadge state={row.state} />}
        </>
      }
    />
  );
  if (useIsNarrow()) return () => [{ ...stored, width: undefined, height: cardHeight, render: card }];
  return (rows) => [
    stored,
    // Java consumers at Apache's brokers leave no reasons.
    rows.some((row) => row.reason) ? { title: t.filter.reason, value: (row) => row.reason ?? t.letters.noReason } : body,
    state === 'pending'
      ? number(t.messages.failures, (row) => row.reconsumeTimes, 85)
      : { title: t.terms.state, width: 100, value: (row) => row.stateAt, render: stateOf },
    { ...topic, width: 110 },
    { ...keys, width: 120 },
    ...(readOnly ? [] : [actions]),
  ];
}

function useCounts(group: string) {
  const { data, errorUpdateCount } = useApi('GET dead-letter-groups', {});
  return {
    counts: data?.groups.find((row) => row.group === group),
    isPartial: Boolean(data?.problems.length),
    hasFailed: errorUpdateCount > 0,
  };
}

function GroupActions({ group, filter, view }: { group: string; filter: Filter; view: (typeof views)[number] }) {
  const { t, format } = useI18n();
  const { counts, isPartial, hasFailed } = useCounts(group);
  // A user may resend the letters of a group without the permission to list all groups.
  const hasAny = counts ? counts[view === 'pending' ? 'pending' : 'messages'] > 0 : hasFailed;
  return (
    <>
      {counts && !(isPartial && counts.pending === 0) && (
        <span className="muted">{t.letters.counts(format.number(counts.pending), format.number(counts.messages))}</span>
      )}
      {view === 'pending' && hasAny && <DismissDialog group={group} filter={filter} />}
      {(view === 'pending' || view === 'all') && hasAny && <ResendDialog group={group} filter={filter} />}
    </>
  );
}

export function GroupLetters({ group }: { group: string }) {
  const { t } = useI18n();
  const readOnly = !useAllowed({ action: 'changeLetters', group });
  const { params, update } = useRoute();
  const filter = { ...useFilter(), reason: params.reason, pattern: params.pattern };
  const view = views.find((name) => name === params.state) ?? 'pending';
  const state = view === 'all' ? undefined : view;
  const { counts } = useCounts(group);
  const columns = useLetterColumns(group, state);
  const selection = useSelection(group);
  const controls = (rows: Rows) => (
    <>
      {selection.actions(rows)}
      <Radio.Group
        size="small"
        optionType="button"
        aria-label={t.terms.state}
        value={view}
        options={views.map((value) => ({ value, label: t.letters.states[value] }))}
        onChange={({ target }) => update({ state: target.value as string })}
      />
    </>
  );
  return (
    <Page name="dead-letters" subject={group} actions={<GroupActions group={group} filter={filter} view={view} />}>
      <ResendJobs group={group} />
      <MessageSearch
        route="GET dead-letters"
        source={{ group, state }}
        filter={filter}
        label={t.pages['dead-letters']}
        empty={counts?.messages ? t.letters.noneInState : t.letters.empty}
        columns={(rows) => (readOnly ? columns(rows) : [selection.column(rows), ...columns(rows)])}
        controls={controls}
        summary={<Reasons group={group} state={state} />}
      />
    </Page>
  );
}
