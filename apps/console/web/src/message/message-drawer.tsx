import { Drawer } from 'antd';
import { queueName } from '../components/columns.js';
import { Facts, Panel } from '../components/layout.js';
import { TopicLink } from '../components/links.js';
import { Loaded } from '../components/loaded.js';
import type { MessageDetail } from '../api/contract.js';
import { polling, useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { useRoute } from '../navigation/route.js';
import { MessageBody } from './message-body.js';
import { placeOf } from './message-columns.js';
import { MessageTrack } from './message-track.js';

function Detail({ message }: { message: MessageDetail }) {
  const { t, format } = useI18n();
  const { place } = message;
  return (
    <>
      <Panel>
        <Facts
          entries={[
            [t.terms.topic, <TopicLink topic={message.topic} />],
            [t.messages.id, <code>{message.messageId}</code>],
            [t.messages.offsetId, <code>{message.offsetMessageId}</code>],
            [t.messages.place, t.messages.placeAt(`${place.topic} / ${queueName(place)}`, place.queueOffset)],
            [t.messages.born, `${format.exactTime(message.bornAt)} · ${message.bornHost}`],
            [t.messages.stored, `${format.exactTime(message.storedAt)} · ${message.storeHost}`],
            [t.messages.failures, message.reconsumeTimes || undefined],
          ]}
        />
      </Panel>
      <MessageBody base64={message.bodyBase64} fileName={`${message.offsetMessageId}.bin`} />
      <MessageTrack place={place} />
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
