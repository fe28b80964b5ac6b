import { Button } from 'antd';
import { queueName, useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { useFailures } from '../../components/failures.js';
import { Figures, Page, Panel } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { Count } from '../../components/partial-data.js';
import { RefusalNotice } from '../../components/refusal-notice.js';
import type { TopicDetail, TopicOnBroker, TopicQueue } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { SendMessage } from '../../message/send-message.js';
import { href } from '../../navigation/route.js';
import { DeleteTopic, EditTopic, permissionOf } from './topic-dialogs.js';
import { useTopicType } from './topic-type.js';

const permRead = 4;

function Producers({ topic }: { topic: string }) {
  const { t } = useI18n();
  const { client } = useColumns();
  const query = useApi('GET topic/producers', { topic }, polling.slow);
  return (
    <Panel title={t.topics.producers} actions={<span className="muted">{t.topics.producersHint}</span>}>
      <Loaded query={query}>
        {({ producers }) => (
          <DataTable
            label={t.topics.producers}
            rows={producers}
            rowKey={(row) => `${row.group} ${row.address}`}
            columns={[{ title: t.terms.producerGroup, value: (row) => row.group }, ...client]}
          />
        )}
      </Loaded>
    </Panel>
  );
}

/** A topic's own permission does not show that its broker takes no messages at all. */
function Refusals({ brokers }: TopicDetail) {
  const all = useApi('GET overview', {}).data?.brokers ?? [];
  const masters = all.filter(({ brokerName, role }) => role === 'master' && brokers.some((own) => own.brokerName === brokerName));
  return masters.map((master) => <RefusalNotice key={master.address} {...master} />);
}

function Detail({ detail }: { detail: TopicDetail }) {
  const { t } = useI18n();
  const { queue, group, number, time } = useColumns();
  const type = useTopicType();
  const failures = useFailures();
  const brokerColumns: Column<TopicOnBroker>[] = [
    { title: t.terms.broker, value: (row) => row.brokerName },
    { title: t.topics.permission, value: (row) => t.topics.permissions[permissionOf(row.perm)] },
    { title: t.topics.messageType, value: (row) => type.ofMessages(row.messageType) },
    number(t.topics.writeQueues, (row) => row.writeQueueNums),
    number(t.topics.readQueues, (row) => row.readQueueNums),
  ];
  if (detail.brokers.length > 1)
    brokerColumns.push({ title: t.common.actions, width: 90, render: (row) => <EditTopic detail={detail} broker={row} /> });
  const queueColumns: Column<TopicQueue>[] = [
    queue,
    time(t.topics.lastMessage, (row) => row.lastStoredAt),
    number(t.topics.minOffset, (row) => row.minOffset),
    number(t.topics.maxOffset, (row) => row.maxOffset),
    number(t.pages.messages, (row) => row.maxOffset - row.minOffset),
  ];
  return (
    <>
      <Refusals {...detail} />
      <Figures
        entries={[
          [t.pages.messages, <Count value={detail.messages} />],
          [t.terms.queues, <Count value={detail.queues.length} />],
          [t.pages.groups, <Count value={detail.groups.length} />],
          [t.terms.type, type.ofTopic(detail)],
        ]}
      />
      <Panel title={t.terms.brokers}>
        <DataTable label={t.terms.brokers} rows={detail.brokers} columns={brokerColumns} rowKey={(row) => row.brokerName} />
      </Panel>
      <Panel title={t.terms.queues}>
        <DataTable label={t.terms.queues} rows={detail.queues} columns={queueColumns} rowKey={queueName} />
      </Panel>
      <Panel title={t.pages.groups}>
        <DataTable
          label={t.pages.groups}
          rows={detail.groups.map((name) => ({ group: name }))}
          columns={[group, ...failures.columns]}
          rowKey={(row) => row.group}
        />
      </Panel>
      <Producers topic={detail.topic} />
    </>
  );
}

export function TopicPage({ topic }: { topic: string }) {
  const { t } = useI18n();
  const query = useApi('GET topic', { topic });
  const actions = query.data && (
    <>
      {query.data.brokers.some(({ perm }) => perm & permRead) && <Button href={href('messages', { topic })}>{t.topics.browse}</Button>}
      {query.data.kind !== 'system' && (
        <>
          <SendMessage topic={topic} />
          <EditTopic detail={query.data} />
          <DeleteTopic {...query.data} />
        </>
      )}
    </>
  );
  return (
    <Page name="topics" subject={topic} actions={actions}>
      <Loaded query={query}>{(detail) => <Detail detail={detail} />}</Loaded>
    </Page>
  );
}
