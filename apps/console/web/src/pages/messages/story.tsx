import { Button, Form } from 'antd';
import { Empty } from '../../components/partial-data.js';
import { TimeField, toLocalTime } from '../../components/fields.js';
import { Panel } from '../../components/layout.js';
import { GroupLink } from '../../components/links.js';
import { Loaded } from '../../components/loaded.js';
import { Badge, Notice } from '../../components/status.js';
import type { Story, StoryGroup, StoryMessage } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { parseTime } from '../../i18n/times.js';
import { messageKey } from '../../message/message-columns.js';
import { ConsumptionState } from '../../message/message-track.js';
import { href, useRoute } from '../../navigation/route.js';

function Group(row: StoryGroup) {
  const { t } = useI18n();
  return (
    <div className="story-line">
      <GroupLink group={row.group} />
      {row.state === 'retrying' ? <Badge tone="warning">{t.story.retrying}</Badge> : <ConsumptionState {...row} />}
      {row.reason && <span className={row.state === 'consumed' ? 'muted' : 'story-error'}>{t.story.lastError(row.reason)}</span>}
    </div>
  );
}

function Progress({ absence, dueAt, groups }: StoryMessage) {
  const { t, format } = useI18n();
  return (
    <>
      {absence && (
        <div className="story-line">
          <Badge tone="info">{t.story.absences[absence]}</Badge>
          {absence === 'delayed' && dueAt !== undefined && <span className="muted">{t.story.due(format.time(dueAt))}</span>}
        </div>
      )}
      {groups?.map((row) => <Group key={row.group} {...row} />) ?? <p className="muted">{t.story.unknownGroups}</p>}
      {!absence && groups?.length === 0 && <p className="muted">{t.story.noGroups}</p>}
    </>
  );
}

function Message(message: StoryMessage) {
  const { t, format } = useI18n();
  const { hrefWith } = useRoute();
  return (
    <div className="story-message">
      {message.missingCause && <p className="story-error">{t.story.missingCause(message.missingCause)}</p>}
      <div className="story-line">
        <a href={hrefWith({ message: messageKey(message) })}>
          <strong>{message.topic}</strong>
        </a>
        {message.tag && <Badge>{message.tag}</Badge>}
        <span>{message.keys.join(' ')}</span>
        <time className="muted">{format.time(message.storedAt)}</time>
      </div>
      {!message.isBinary && <code className="muted">{message.preview}</code>}
      <Progress {...message} />
      {message.isAncestor && <a href={href('messages', { story: message.messageId })}>{t.story.allEffects}</a>}
    </div>
  );
}

/** `messages` holds siblings, each of which is followed by its effects. */
function Branches({ messages }: Pick<Story, 'messages'>) {
  const siblings = [...messages.entries()].filter(([, { depth }]) => depth === messages[0]?.depth);
  if (siblings.length === 0) return null;
  return (
    <ul>
      {siblings.map(([at, message], index) => (
        <li key={message.messageId}>
          <Message {...message} />
          <Branches messages={messages.slice(at + 1, siblings[index + 1]?.[0])} />
        </li>
      ))}
    </ul>
  );
}

function Unsearched({ unsearched }: Pick<Story, 'unsearched'>) {
  const { t, format } = useI18n();
  const { params, update } = useRoute();
  const search = ({ handledAt }: { handledAt?: string }) => update({ handledAt: parseTime(handledAt) });
  return (
    <Notice tone="warning" title={t.story.unsearched}>
      <p>{t.story.unsearchedAdvice}</p>
      {unsearched.map(({ topic, from }) => (
        <p key={topic}>{t.story.unsearchedTopic(topic, format.time(from))}</p>
      ))}
      <Form
        name="story"
        className="filter"
        layout="vertical"
        initialValues={{ handledAt: toLocalTime(params.handledAt) }}
        onFinish={search}
      >
        <TimeField name="handledAt" label={t.story.handledAt} />
        <Button htmlType="submit">{t.common.search}</Button>
      </Form>
    </Notice>
  );
}

/** A story takes many requests, so it is refreshed only on demand. */
export function StoryPanel({ idOrKey }: { idOrKey: string }) {
  const { t } = useI18n();
  const { handledAt } = useRoute().params;
  const query = useApi('GET story', { idOrKey, handledAt }, polling.never);
  const refresh = (
    <Button size="small" loading={query.isRefetching} onClick={() => void query.refetch()}>
      {t.story.refresh}
    </Button>
  );
  return (
    <Panel title={t.story.title} actions={refresh}>
      <Loaded query={query}>
        {({ messages, unsearched }) => (
          <>
            <div className="story">{messages.length > 0 ? <Branches messages={messages} /> : <Empty>{t.messages.notFound}</Empty>}</div>
            {unsearched.length > 0 && <Unsearched unsearched={unsearched} />}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
