import { ActionDialog, rowButton } from '../../components/action-dialog.js';
import { useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { Panel } from '../../components/layout.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import { useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';

/** The topics whose messages the brokers keep for the group, although none of its members reads them. */
export function IdleSubscriptions({ group }: { group: string }) {
  const { t, format } = useI18n();
  const shared = useColumns();
  const rows = useApi('GET group/idle-subscriptions', { group }).data?.subscriptions ?? [];
  if (rows.length === 0) return null;
  const texts = t.groups.idle;
  const remove = ({ topic, lag }: (typeof rows)[number]) => (
    <ActionDialog
      needs={{ action: 'resetOffsets', group }}
      danger
      button={rowButton}
      label={texts.remove}
      submitLabel={texts.remove}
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
  return (
    <Panel title={texts.title}>
      <DataTable label={texts.title} rows={rows} columns={columns} rowKey={(row) => row.topic} />
    </Panel>
  );
}
