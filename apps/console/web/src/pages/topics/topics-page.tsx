import { useColumns } from '../../components/columns.js';
import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { SearchTable } from '../../components/search-table.js';
import { Badge } from '../../components/status.js';
import type { TopicRow } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { href, useRoute } from '../../navigation/route.js';
import { CreateTopic } from './topic-dialogs.js';
import { TopicPage } from './topic-page.js';

const tones = { normal: 'info', retry: 'warning', 'dead-letter': 'bad', system: 'neutral' } as const;

function TopicList() {
  const { t } = useI18n();
  const query = useApi('GET topics', {}, polling.slow);
  const columns: Column<TopicRow>[] = [
    useColumns().topic,
    {
      title: t.terms.type,
      width: 130,
      value: (row) => t.topics.kinds[row.kind],
      render: ({ kind }) => <Badge tone={tones[kind]}>{t.topics.kinds[kind]}</Badge>,
    },
    { title: t.pages.messages, width: 110, render: ({ topic }) => <a href={href('messages', { topic })}>{t.topics.browse}</a> },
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
