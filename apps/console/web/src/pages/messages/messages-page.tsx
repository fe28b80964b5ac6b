import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { SearchTable } from '../../components/search-table.js';
import type { TopicRow } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { useMessageColumns } from '../../message/message-columns.js';
import { useFilter } from '../../message/message-filter.js';
import { MessageSearch } from '../../message/message-search.js';
import { SendMessage } from '../../message/send-message.js';
import { TopicSelect } from '../../message/topic-select.js';
import { href, useRoute } from '../../navigation/route.js';

function TopicChoice() {
  const { t } = useI18n();
  const query = useApi('GET topics', {}, polling.slow);
  const column: Column<TopicRow> = {
    title: t.messages.chooseTopic,
    render: ({ topic }) => <a href={href('messages', { topic })}>{topic}</a>,
  };
  return (
    <Loaded query={query}>
      {({ topics }) => (
        <SearchTable
          label={t.pages.topics}
          rows={topics}
          columns={[column]}
          rowKey={(row) => row.topic}
          isInternal={(row) => row.kind !== 'normal'}
          empty={t.topics.empty}
        />
      )}
    </Loaded>
  );
}

export default function MessagesPage() {
  const { t } = useI18n();
  const { topic } = useRoute().params;
  const filter = useFilter();
  const { stored, tag, keys, body, size } = useMessageColumns();
  const actions = (
    <>
      <TopicSelect placeholder={t.messages.chooseTopic} />
      {topic && <SendMessage topic={topic} />}
    </>
  );
  return (
    <Page name="messages" subject={topic} actions={actions}>
      {topic ? (
        <MessageSearch
          route="GET messages"
          source={{ topic }}
          filter={filter}
          label={t.pages.messages}
          empty={t.messages.empty}
          columns={[stored, tag, keys, body, size]}
        />
      ) : (
        <TopicChoice />
      )}
    </Page>
  );
}
