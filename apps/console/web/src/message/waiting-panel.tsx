import type { UseQueryResult } from '@tanstack/react-query';
import { timeWidth, useColumns } from '../components/columns.js';
import { type Column, DataTable } from '../components/data-table.js';
import { Panel } from '../components/layout.js';
import { Loaded } from '../components/loaded.js';
import type { Input, MessageRow, RetryRow, WaitingList } from '../api/contract.js';
import { useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { messageKey, useMessageColumns } from './message-columns.js';

interface WaitingPanelProps<Row> {
  readonly label: string;
  readonly empty: string;
  readonly query: UseQueryResult<WaitingList<Row>>;
  readonly columns: readonly Column<Row>[];
  readonly isListed?: (row: Row) => boolean;
}

export function WaitingPanel<Row extends MessageRow>({ query, isListed = () => true, ...table }: WaitingPanelProps<Row>) {
  return (
    <Panel title={table.label}>
      <Loaded query={query}>{({ messages }) => <DataTable {...table} rows={messages.filter(isListed)} rowKey={messageKey} />}</Loaded>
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
  return <WaitingPanel label={t.failures.retries} empty={t.failures.noRetries} query={query} columns={columns} />;
}
