import type { ReactNode } from 'react';
import { timeWidth, useColumns } from '../../components/columns.js';
import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { Count, IsPartial, isPartial } from '../../components/partial-data.js';
import { SearchTable } from '../../components/search-table.js';
import { Badge } from '../../components/status.js';
import type { TopicDetail, TopicRow } from '../../api/contract.js';
import { greatest } from '../../api/figures.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { href, useRoute } from '../../navigation/route.js';
import { CreateTopic } from './topic-dialogs.js';
import { TopicPage } from './topic-page.js';
import { useTopicType } from './topic-type.js';

const tones = { normal: 'info', retry: 'warning', 'dead-letter': 'bad', system: 'neutral' } as const;

/** The cells of a row share one request, and the table renders only the rows near the viewport. */
function Figure({ topic, show }: { topic: string; show: (detail: TopicDetail) => ReactNode }) {
  const { data, isPending } = useApi('GET topic', { topic }, polling.rare);
  if (isPending) return <span className="loading muted">…</span>;
  return data?.brokers.length ? <IsPartial value={isPartial(data)}>{show(data)}</IsPartial> : '–';
}

function TopicList() {
  const { t, format } = useI18n();
  const type = useTopicType();
  const query = useApi('GET topics', {}, polling.slow);
  const figure = (title: string, width: number, show: (detail: TopicDetail) => ReactNode): Column<TopicRow> => ({
    title,
    width,
    render: ({ topic }) => <Figure topic={topic} show={show} />,
  });
  const columns: Column<TopicRow>[] = [
    useColumns().topic,
    figure(t.terms.type, 130, (detail) => <Badge tone={tones[detail.kind]}>{type.ofTopic(detail)}</Badge>),
    { ...figure(t.pages.messages, 130, ({ messages }) => <Count value={messages} />), numeric: true },
    { ...figure(t.overview.inRate, 100, ({ inRate }) => format.number(inRate)), numeric: true },
    { ...figure(t.terms.queues, 90, ({ queues }) => <Count value={queues.length} />), numeric: true },
    { ...figure(t.pages.groups, 90, ({ groups }) => <Count value={groups.length} />), numeric: true },
    figure(t.topics.lastMessage, timeWidth, ({ queues }) => format.time(greatest(queues, (queue) => queue.lastStoredAt ?? 0) || undefined)),
    { title: t.common.actions, width: 100, render: ({ topic }) => <a href={href('messages', { topic })}>{t.topics.browse}</a> },
  ];
  return (
    <Page name="topics" actions={<CreateTopic />}>
      <Loaded query={query}>
        {({ topics }) => (
          <SearchTable
            label={t.pages.topics}
            rows={topics}
            columns={columns}
            rowKey={(row) => row.topic}
            isInternal={(row) => row.kind !== 'normal'}
            empty={t.topics.empty}
          />
        )}
      </Loaded>
    </Page>
  );
}

export default function TopicsPage() {
  const { topic } = useRoute().params;
  return topic ? <TopicPage key={topic} topic={topic} /> : <TopicList />;
}
