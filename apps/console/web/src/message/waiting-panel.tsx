import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { timeWidth, useColumns } from '../components/columns.js';
import { type Column, DataTable } from '../components/data-table.js';
import { Panel } from '../components/layout.js';
import { TopicLink } from '../components/links.js';
import { Loaded } from '../components/loaded.js';
import { cardHeight, FailureCard, useIsNarrow } from '../components/narrow.js';
import type { Input, MessageRow, RetryRow, WaitingList } from '../api/contract.js';
import { useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { messageKey, useMessageColumns } from './message-columns.js';

interface WaitingPanelProps<Row> {
  readonly label: string;
  readonly empty: string;
  readonly query: UseQueryResult<WaitingList<Row>>;
  readonly columns: readonly Column<Row>[];
  /** What a phone shows of a row beside its keys and topic. */
  readonly summary: (row: Row) => ReactNode;
  readonly isListed?: (row: Row) => boolean;
}

export function WaitingPanel<Row extends MessageRow>({ query, isListed = () => true, summary, ...table }: WaitingPanelProps<Row>) {
  const { stored } = useMessageColumns();
  const card = (row: Row) => (
    <FailureCard
      subject={row.keys.join(' ') || row.messageId}
      actions={<TopicLink topic={row.topic} />}
      reason={summary(row)}
      details={stored.render(row)}
    />
  );
  const columns = useIsNarrow() ? [{ ...stored, width: undefined, height: cardHeight, render: card }] : table.columns;
  return (
    <Panel title={table.label}>
      <Loaded query={query}>
        {({ messages }) => <DataTable {...table} columns={columns} rows={messages.filter(isListed)} rowKey={messageKey} />}
      </Loaded>
    </Panel>
  );
}

export function RetriesPanel(input: Input<'GET retries'>) {
  const { t, format } = useI18n();
  const query = useApi('GET retries', input);
  const { stored, keys } = useMessageColumns();
  const { group, topic } = useColumns();
  const columns: Column<RetryRow>[] = [
    stored,
    ...(input.group === undefined ? [{ ...group, width: 120 }] : []),
    { ...topic, width: 120 },
    keys,
    { title: t.failures.lastError, value: (row) => row.reason ?? t.failures.onlyInLog },
    { title: t.failures.attempt, width: 110, value: (row) => t.failures.attemptNumber(row.reconsumeTimes + 1) },
    {
      title: t.waiting.due,
      width: timeWidth,
      value: (row) => row.dueAt,
      render: ({ dueAt }) => (dueAt ? format.time(dueAt) : t.failures.due),
    },
  ];
  const summary = ({ group, dueAt, reason = t.failures.onlyInLog }: RetryRow) =>
    `${group} · ${dueAt ? `${t.waiting.due} ${format.time(dueAt)}` : t.failures.due} · ${reason}`;
  return <WaitingPanel label={t.failures.retries} empty={t.failures.noRetries} query={query} columns={columns} summary={summary} />;
}
