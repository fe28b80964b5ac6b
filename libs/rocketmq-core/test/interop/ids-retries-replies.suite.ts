import type { Producer, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { numbered, SharingScene } from '../client/message-sharing.suite.js';
import type { ApacheKind, Cluster } from './clusters.js';
import { createTopic, OurClient } from './our-clients.js';
import { startRelay } from './relay.js';

/** The cases in which our client has to work around Apache's broker. A broker before 5.0 has neither BatchCQ topics nor POP. */
export function idsRetriesAndReplies(server: ApacheKind, started: () => { cluster: Cluster; ours: OurClient; producer: Producer }): void {
  const isBefore5 = server.clientVersion.startsWith('4.');
  const queueTypes = isBefore5 ? ['SimpleCQ'] : ['SimpleCQ', 'BatchCQ'];
  it.each(queueTypes)(
    'delivers explicit and automatic batches to a %s topic with the ids and offsets that their sends returned',
    async (type) => {
      const { cluster, ours } = started();
      const topic = `ids-${type}`;
      await createTopic(cluster.nameServers, topic, new Map([['+queue.type', type]]));
      const batching = ours.instance.producer({ group: topic, sendMsgTimeoutMs: 20_000, autoBatch: true });
      await batching.start();
      const messages = numbered(12).map((body) => ({ topic, body }));
      const explicit = async () =>
        (await batching.sendBatch(messages, { shardingKey: 'k' })).flatMap((item) => (item.sent ? item.result : []));
      const results = [...(await explicit()), ...(await explicit()), ...(await Promise.all(messages.map((one) => batching.send(one))))];
      expect(results).toHaveLength(36);
      const { consumer, received } = await ours.consumer({ group: topic, topic });
      await ours.until('all received', () => received.length >= results.length);
      const placeOf = (one: Pick<ReceivedMessage, 'messageId' | 'queueOffset'>) => `${one.messageId} ${one.queueOffset}`;
      expect(received.map(placeOf).sort()).toEqual(results.map(placeOf).sort());
      await Promise.all([consumer.shutdown(), batching.shutdown()]);
    },
    240_000,
  );

  it('gets replies after another producer has left, and after the broker has noticed a replaced connection', async () => {
    const { cluster, ours, producer } = started();
    const topic = 'questions';
    await createTopic(cluster.nameServers, topic);
    const onMessage = async (request: ReceivedMessage) => void (await producer.reply(request, 'answer'));
    const responder = ours.instance.pushConsumer({
      group: topic,
      subscriptions: new Map([[topic, '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage,
    });
    const relay = await startRelay(cluster.brokerAddress);
    const { instance } = await OurClient.start({ namesrvAddr: cluster.nameServers, addressMap: relay.addressMap });
    const [asking, leaving] = [instance.producer({ group: 'asking' }), instance.producer({ group: 'leaving' })];
    const ask = async () => (await asking.request({ topic, body: '?' }, { timeoutMs: 30_000 })).body.toString();
    const { clients } = ours.instance.admin();
    const connections = (count: number) =>
      eventually(async () => (await clients.producers(cluster.brokerAddress)).get('asking')?.length === count);
    const replaceConnection = async () => {
      // The broker would wait 10 s for an acknowledgement of the last reply that was lost in the cut.
      await eventually(() => responder.runningListeners === 0);
      const tellBroker = relay.cut();
      await connections(2);
      tellBroker();
      await connections(1);
    };
    try {
      await Promise.all([responder.start(), asking.start(), leaving.start()]);
      expect(await ask()).toBe('answer');
      await leaving.shutdown();
      expect(await ask()).toBe('answer');
      await replaceConnection();
      expect(await ask()).toBe('answer');
      // This time, the broker forgets the client before the response to the first heartbeat on the new connection arrives.
      const deliverResponses = relay.holdResponses();
      await replaceConnection();
      const answer = ask();
      deliverResponses();
      expect(await answer).toBe('answer');
    } finally {
      await Promise.all([instance.shutdown(), responder.shutdown()]);
      relay.close();
    }
  }, 240_000);

  if (isBefore5) return;

  // Only a fast round trip puts both changes into one millisecond, so many messages try it.
  it('redelivers popped messages whose invisible time is changed at once', async () => {
    const [count, invisibleTimeMs] = [200, 5000];
    const scene = await new SharingScene({ namesrvAddr: started().cluster.nameServers }, 'hasty').start();
    try {
      await scene.send(numbered(count));
      const consumer = await scene.simple({ invisibleTimeMs });
      const redelivered = new Set<string>();
      const receive = async () => {
        for (const message of await consumer.receive({ maxMessages: 1 })) {
          if (message.reconsumeTimes > 0) await consumer.ack(message).then(() => redelivered.add(message.messageId));
          else for (let changes = 0; changes < 2; changes += 1) await consumer.changeInvisibleTime(message, invisibleTimeMs);
        }
        return redelivered.size;
      };
      expect(await eventually('all redeliveries', receive, (size) => size >= count, { pauseMs: 0 })).toBe(count);
    } finally {
      await scene.stop();
    }
  }, 240_000);
}
