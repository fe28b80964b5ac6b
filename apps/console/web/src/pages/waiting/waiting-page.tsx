import { ActionDialog, rowButton } from '../../components/action-dialog.js';
import { useColumns } from '../../components/columns.js';
import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { Badge } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { DelayedRow, TransactionRow } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { useMessageColumns } from '../../message/message-columns.js';
import { MessageDrawer } from '../../message/message-drawer.js';
import { TopicSelect } from '../../message/topic-select.js';
import { RetriesPanel, WaitingPanel } from '../../message/waiting-panel.js';
import { useRoute } from '../../navigation/route.js';

function TransactionState({ givenUp, topic, offsetMessageId, place }: TransactionRow) {
  const { t } = useI18n();
  if (!givenUp) return <Badge tone="info">{t.waiting.open}</Badge>;
  const check = () => call('POST transaction/check', { topic, offsetMessageId, brokerName: place.brokerName });
  return (
    <>
      <Badge tone="bad">{t.waiting.givenUp}</Badge>
      <ActionDialog
        needs={{ action: 'checkTransaction', topic }}
        label={t.waiting.check}
        submitLabel={t.waiting.check}
        success={t.waiting.resumed}
        button={rowButton}
        run={check}
      >
        {t.waiting.checkHint}
      </ActionDialog>
    </>
  );
}

export default function WaitingPage() {
  const { t, format } = useI18n();
  const input = { topic: useRoute().params.topic };
  const delayed = useApi('GET delayed', input, polling.slow);
  const transactions = useApi('GET transactions', input, polling.slow);
  const { stored, keys, body } = useMessageColumns();
  const { topic, time, number } = useColumns();
  const readAt = delayed.dataUpdatedAt;
  const delayedColumns: Column<DelayedRow>[] = [
    stored,
    topic,
    keys,
    body,
    time(t.waiting.due, (row) => row.dueAt),
    { title: t.waiting.remaining, width: 110, numeric: true, render: (row) => format.duration(row.dueAt - readAt) },
  ];
  const transactionColumns: Column<TransactionRow>[] = [
    stored,
    topic,
    keys,
    { title: t.terms.producerGroup, value: (row) => row.producerGroup },
    number(t.waiting.checks, (row) => row.checks, 90),
    { title: t.terms.state, width: 210, render: (row) => <TransactionState {...row} /> },
  ];
  return (
    <Page name="waiting" actions={<TopicSelect placeholder={t.waiting.allTopics} />}>
      <RetriesPanel {...input} />
      <WaitingPanel
        isListed={(row) => !row.topic.startsWith('%RETRY%')}
        label={t.waiting.delayed}
        empty={t.waiting.noDelayed}
        query={delayed}
        columns={delayedColumns}
        summary={(row) => `${t.waiting.due} ${format.time(row.dueAt)}`}
      />
      <WaitingPanel
        label={t.waiting.transactions}
        empty={t.waiting.noTransactions}
        query={transactions}
        columns={transactionColumns}
        summary={(row) => <TransactionState {...row} />}
      />
      <MessageDrawer />
    </Page>
  );
}
