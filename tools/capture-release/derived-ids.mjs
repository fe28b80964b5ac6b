// Idempotent listeners that send messages. They run with the modules of a release and with today's, and both must derive the same ids.
import { startClient } from './cluster.mjs';
import { clockAt } from './observe.mjs';

const DAY_MS = 86_400_000;
const CENTURY = 100 * 365 * DAY_MS;

const fromOutbox = (id) => ({
  messageId: id.replaceAll('-', '').toUpperCase(),
  properties: { NEST_OUTBOX_ID: id, NEST_OUTBOX_STABLE: 'true', NEST_CAUSE_ID: 'cause', NEST_ROOT_ID: 'root' },
});

/** The messages that the listeners handle. Each is named after the origin of its id. */
const CAUSES = [
  { name: 'remoting', messageId: '0A0000010000000000001234ABCD0001', properties: { tenant: 'north' } },
  { name: 'grpc', messageId: '010A0000010000000109B7A1C000000001' },
  { name: 'application', messageId: 'AB'.repeat(20) },
  { name: 'remoting-on-ipv6', messageId: '1234ABCD0006'.padStart(56, 'F') },
  { name: 'outbox', ...fromOutbox('11111111-2222-4333-8444-1234abcd0002') },
  { name: 'listener', ...fromOutbox('11111111-2222-8333-8444-1234abcd0003') },
  {
    name: 'relay-of-0.3.0',
    messageId: '0A0000010000000000001234ABCD0004',
    properties: { NEST_OUTBOX_ID: '11111111-2222-4333-8444-1234abcd0005' },
  },
];

/** Covers every input of a derived id. A record contains its own copy, so this one may grow. */
export const PLAN = {
  bornAt: Date.UTC(2026, 2, 15),
  causes: CAUSES,
  topic: 'effects',
  listeners: [
    { name: 'by-id', ttlMs: CENTURY, sends: [{ shardingKey: 'one' }, {}, { tag: 'paid', part: 'ü' }, { part: 7, isAdded: true }] },
    { name: 'by-lasting-key', isKeyed: true, scope: 'refunds', ttlMs: 7 * DAY_MS, sends: [{}] },
    { name: 'by-brief-key', isKeyed: true, ttlMs: 7 * DAY_MS - 1, sends: [{}] },
  ],
};

/** A derived id can depend on the week of its cause, so the producer's clock shows a fixed date. */
export async function sendCauses(core, namesrvAddr, { bornAt, causes }) {
  const instance = await startClient(core, { namesrvAddr, clock: clockAt(bornAt) });
  try {
    const producer = instance.producer({ group: 'ordering', sendMsgTimeoutMs: 60_000 });
    await producer.start();
    for (const { name, messageId, properties } of causes)
      await producer.send({ topic: 'causes', tags: 'placed', keys: name, body: JSON.stringify(name), properties }, { messageId });
  } finally {
    await instance.shutdown(0);
  }
}

/** Each revision has its own groups, so it receives all causes. */
export async function startListeners({ nest, app }, { topic, listeners }, revision) {
  const [database, outbox, template] = [nest.RocketMQDatabase, nest.RocketMQOutbox, nest.RocketMQTemplate].map((type) => app.get(type));
  for (const { name, isKeyed, sends, ...options } of listeners) {
    const handler = async (cause) => {
      for (const [at, { isAdded, ...send }] of sends.entries()) {
        const payload = `${name}/${cause}/${at}`;
        await (isAdded ? outbox.add(database.current(), topic, payload, send) : template.send(topic, payload, send));
      }
    };
    const group = revision === undefined ? name : `${name}-${revision}`;
    const idempotent = { ...options, ...(isKeyed && { key: (key) => key }), ...(revision !== undefined && { revision, keyGroup: name }) };
    const listener = { id: group, topic: 'causes', group, consumeFrom: 'first', idempotent, handler };
    await app.get(nest.RocketMQListenerRegistry).register(listener);
  }
}

const PROPERTIES = ['NEST_OUTBOX_ID', 'NEST_CAUSE_ID', 'NEST_ROOT_ID', 'queueKey'];

/** @returns one line for each message, with everything by which its receivers identify it */
export const identitiesOf = (messages) =>
  messages
    .map(({ payload, messageId, tag, properties }) => [payload, messageId, tag, ...PROPERTIES.map((name) => properties.get(name))])
    .map((fields) => fields.map((field) => field ?? '-').join(' '))
    .sort();
