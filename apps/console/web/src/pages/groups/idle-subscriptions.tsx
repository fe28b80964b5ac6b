import { useState } from 'react';
import { ActionDialog, rowButton } from '../../components/action-dialog.js';
import { useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { Panel } from '../../components/layout.js';
import { TopicLink } from '../../components/links.js';
import { cardHeight, FailureCard, useIsNarrow } from '../../components/narrow.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import { useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';

/** The topics whose messages the brokers keep for the group, although none of its members reads them. */
export function IdleSubscriptions({ group }: { group: string }) {
  const { t, format } = useI18n();
  const shared = useColumns();
  const isNarrow = useIsNarrow();
  const current = useApi('GET group/idle-subscriptions', { group }).data?.subscriptions ?? [];
  // A dialog ends with its row, so the rows stay while one is open, even if a consumer has returned.
  const [held, setHeld] = useState<typeof current>();
  const rows = held?.map((row) => current.find(({ topic }) => topic === row.topic) ?? row) ?? current;
  if (rows.length === 0) return null;
  const texts = t.idle;
  const remove = ({ topic, lag }: (typeof rows)[number]) => (
    <ActionDialog
      needs={{ action: 'resetOffsets', group }}
      danger
      button={rowButton}
      label={texts.remove}
      submitLabel={texts.remove}
      success={texts.removed(topic)}
      onToggle={(isOpen) => setHeld(isOpen ? rows : undefined)}
      run={() => call('DELETE group/subscription', { group, topic })}
    >
      <Notice tone="warning" title={topic}>
        {texts.loss(format.number(lag))}
      </Notice>
    </ActionDialog>
  );
  const columns: Column<(typeof rows)[number]>[] = [
    shared.topic,
    shared.lag(rows),
    { title: t.common.actions, width: 190, render: remove },
  ];
  const card: Column<(typeof rows)[number]> = {
    ...shared.topic,
    height: cardHeight,
    render: (row) => (
      <FailureCard
        subject={<TopicLink topic={row.topic} />}
        actions={remove(row)}
        reason={texts.lag(format.number(row.lag))}
        details={null}
      />
    ),
  };
  return (
    <Panel title={texts.title}>
      <DataTable label={texts.title} rows={rows} columns={isNarrow ? [card] : columns} rowKey={(row) => row.topic} />
    </Panel>
  );
}
