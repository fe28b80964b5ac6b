import { Drawer } from 'antd';
import { useMemo } from 'react';
import { queueName } from '../components/columns.js';
import { CopyButton } from '../components/copy-button.js';
import { Facts, Panel } from '../components/layout.js';
import { GroupLink, TopicLink } from '../components/links.js';
import { Loaded } from '../components/loaded.js';
import { Notice } from '../components/status.js';
import type { MessageDetail, MessageFailure } from '../api/contract.js';
import { polling, useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { href, useRoute } from '../navigation/route.js';
import { LetterActions, StateBadge } from './letter-actions.js';
import { MessageBody, readBody } from './message-body.js';
import { placeOf } from './message-columns.js';
import { MessageTrack } from './message-track.js';
import { SendMessage } from './send-message.js';

/** A request to the console has at most 1 MiB, and Express takes 100 KB by default. */
const maxSentBytes = 64 * 1024;

function Failure({ message: { place, reconsumeTimes }, failure }: { message: MessageDetail; failure: MessageFailure }) {
  const { t } = useI18n();
  const { kind, group, originTopic, reason, state } = failure;
  const isLetter = kind === 'dead-letter';
  const actions = isLetter && <LetterActions group={group} letters={[{ place, state, topic: originTopic ?? place.topic }]} />;
  return (
    <Panel title={t.topics.kinds[kind]} actions={actions}>
      <Notice tone={isLetter ? 'bad' : 'warning'} title={isLetter ? t.filter.reason : t.failures.lastError}>
        {reason ?? (isLetter ? t.letters.noReason : t.failures.onlyInLog)}
      </Notice>
      <Facts
        entries={[
          [t.terms.state, isLetter ? <StateBadge {...failure} /> : undefined],
          [t.terms.group, <GroupLink group={group} />],
          [t.failures.origin, originTopic ? <TopicLink topic={originTopic} /> : t.common.unknown],
          [t.messages.failures, reconsumeTimes],
        ]}
      />
    </Panel>
  );
}

/** Of the system properties, a copy keeps only the key of a FIFO message. */
const fifoKey = '__SHARDINGKEY';

function SendAgain({ message, body }: { message: MessageDetail; body: string }) {
  const { topic, tag, keys, properties, userProperties, place } = message;
  const headers = properties
    .filter(([name]) => userProperties.includes(name) || name === fifoKey)
    .map(([name, value]) => ({ name, value }));
  const queue = { brokerName: place.brokerName, queueId: place.queueId };
  return <SendMessage topic={topic} original={{ body, tag, keys: keys.join(' '), headers }} preferredQueue={queue} />;
}

function HeldNotice({ delay, isInTransaction }: MessageDetail) {
  const { t } = useI18n();
  if (delay?.isDiscarded) return <Notice tone="warning" title={t.messages.discarded} />;
  return (delay ?? isInTransaction) && <Notice tone="info" title={delay ? t.messages.heldUntilDue : t.messages.heldUntilCommit} />;
}

function Detail({ message }: { message: MessageDetail }) {
  const { t, format } = useI18n();
  const { place, failure, delay, isInTransaction, bodyBase64, isBinary } = message;
  const isInTopic = !failure && !delay && !isInTransaction;
  const body = useMemo(() => readBody(bodyBase64, isBinary), [bodyBase64, isBinary]);
  return (
    <>
      {failure && <Failure message={message} failure={failure} />}
      <HeldNotice {...message} />
      <Panel
        title={t.common.details}
        actions={isInTopic && body.text && message.bodyBytes <= maxSentBytes && <SendAgain message={message} body={body.text} />}
      >
        <Facts
          entries={[
            [t.terms.topic, failure ? undefined : <TopicLink topic={message.topic} />],
            [t.waiting.due, delay && !delay.isDiscarded ? format.time(delay.dueAt) : undefined],
            [
              t.messages.id,
              <span className="toolbar">
                <code>{message.messageId}</code>
                <CopyButton text={message.messageId} />
                <a href={href('messages', { story: message.messageId })}>{t.story.show}</a>
              </span>,
            ],
            [t.messages.offsetId, <code>{message.offsetMessageId}</code>],
            [t.messages.place, t.messages.placeAt(`${place.topic} / ${queueName(place)}`, place.queueOffset)],
            [t.messages.born, `${format.time(message.bornAt)} · ${message.bornHost}`],
            [t.messages.stored, `${format.time(message.storedAt)} · ${message.storeHost}`],
          ]}
        />
      </Panel>
      <MessageBody {...body} fileName={`${message.offsetMessageId}.bin`} />
      <MessageTrack place={place} showsGroups={isInTopic} />
      <Panel title={t.messages.headers}>
        <Facts entries={message.properties} />
      </Panel>
    </>
  );
}

/** Shows the message that the parameter `message` names. */
export function MessageDrawer() {
  const { t } = useI18n();
  const { params, update } = useRoute();
  const place = params.message ? placeOf(params.message) : undefined;
  const query = useApi('GET message', place, polling.never);
  return (
    <Drawer
      open={place !== undefined}
      title={t.messages.message}
      size="large"
      destroyOnHidden
      onClose={() => update({ message: undefined })}
    >
      <div className="stack">
        {place && <Loaded query={query}>{(message) => <Detail key={params.message} message={message} />}</Loaded>}
      </div>
    </Drawer>
  );
}
