import { useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { Page, Panel } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { cardHeight, FailureCard, useIsNarrow } from '../../components/narrow.js';
import { SearchTable } from '../../components/search-table.js';
import { Badge } from '../../components/status.js';
import type { FoundRow, MessageRow, TopicRow } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { messageKey, useMessageColumns } from '../../message/message-columns.js';
import { MessageDrawer } from '../../message/message-drawer.js';
import { useFilter } from '../../message/message-filter.js';
import { MessageSearch } from '../../message/message-search.js';
import { SendMessage } from '../../message/send-message.js';
import { TopicSelect } from '../../message/topic-select.js';
import { href, useRoute } from '../../navigation/route.js';
import { StoryPanel } from './story.js';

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

/** A phone has no room for columns, so it shows each message as a card with its keys and body. */
function useListColumns(columns: Column<MessageRow>[], topic?: Column<MessageRow>): Column<MessageRow>[] {
  const { stored, tag, body } = useMessageColumns();
  const card = (row: MessageRow) => (
    <FailureCard
      subject={row.keys.join(' ') || row.messageId}
      actions={topic?.render?.(row) ?? tag.render(row)}
      reason={body.render(row)}
      details={stored.render(row)}
    />
  );
  return useIsNarrow() ? [{ ...stored, width: undefined, height: cardHeight, render: card }] : columns;
}

function useFoundColumns() {
  const { t } = useI18n();
  const { stored, tag, keys, body } = useMessageColumns();
  const { topic } = useColumns();
  const where: Column<FoundRow> = {
    ...topic,
    width: 240,
    render: (row) => {
      const group = /^%DLQ%(.+)/.exec(row.place.topic)?.[1];
      return group ? (
        <>
          <Badge tone="bad">{t.topics.kinds['dead-letter']}</Badge>
          {group}
        </>
      ) : (
        <>
          {row.delay && <Badge tone="info">{row.delay.isDiscarded ? t.story.absences.discarded : t.messages.delayed}</Badge>}
          {row.isInTransaction && <Badge tone="info">{t.messages.inTransaction}</Badge>}
          {topic.render?.(row)}
        </>
      );
    },
  };
  return useListColumns([stored, where, tag, keys, body], where);
}

/** The matches that have not reached their topic yet, and that its list therefore lacks. */
function Held({ topic, idOrKey }: { topic: string; idOrKey: string }) {
  const { t } = useI18n();
  const { messages = [] } = useApi('GET messages/find', { idOrKey, topic }, polling.slow).data ?? {};
  const rows = messages.filter(({ delay, isInTransaction }) => (delay ? !delay.isDiscarded : isInTransaction));
  const columns = useFoundColumns();
  if (rows.length === 0) return null;
  return (
    <Panel title={t.messages.held}>
      <DataTable label={t.messages.held} rows={rows} columns={columns} rowKey={messageKey} />
    </Panel>
  );
}

function Found({ idOrKey }: { idOrKey: string }) {
  const { t } = useI18n();
  const query = useApi('GET messages/find', { idOrKey }, polling.never);
  const columns = useFoundColumns();
  return (
    <>
      <Panel>
        <Loaded query={query}>
          {({ messages }) => (
            <DataTable label={t.pages.messages} rows={messages} columns={columns} rowKey={messageKey} empty={t.messages.notFound} />
          )}
        </Loaded>
      </Panel>
      {Boolean(query.data?.messages.length) && <StoryPanel idOrKey={idOrKey} />}
    </>
  );
}

export default function MessagesPage() {
  const { t } = useI18n();
  const { topic, find, story } = useRoute().params;
  const filter = useFilter();
  const idOrKey = filter.id ?? filter.key;
  const { stored, tag, keys, body, size } = useMessageColumns();
  const columns = useListColumns([stored, tag, keys, body, size]);
  const actions = (
    <>
      <TopicSelect placeholder={t.messages.chooseTopic} />
      {topic && <SendMessage topic={topic} />}
    </>
  );
  return (
    <Page name="messages" subject={topic ?? find ?? story} actions={actions}>
      {topic ? (
        <MessageSearch
          route="GET messages"
          source={{ topic }}
          filter={filter}
          label={t.pages.messages}
          empty={t.messages.empty}
          columns={() => columns}
        />
      ) : find ? (
        <Found idOrKey={find} />
      ) : story ? (
        <StoryPanel idOrKey={story} />
      ) : (
        <TopicChoice />
      )}
      {topic && idOrKey && <Held topic={topic} idOrKey={idOrKey} />}
      {!topic && <MessageDrawer />}
    </Page>
  );
}
