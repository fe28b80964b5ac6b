// What a store holds since format 3: the state of POP consumers, and the states of dead letters.

const FROM_FIRST = { consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' };
const GROUPS = { popping: { orderly: false }, 'popping-in-order': { orderly: true } };
const ONE_HOUR = 3_600_000;

async function popper(instance, group) {
  const subscriptions = new Map([['jobs', '*']]);
  const consumer = instance.simpleConsumer({ group, subscriptions, invisibleTimeMs: ONE_HOUR, ...FROM_FIRST, ...GROUPS[group] });
  await consumer.start();
  return consumer;
}

/** Of five jobs each group has two acknowledged, two in flight for an hour, and one not received. */
export async function fillLeases(instance) {
  const { topics, groups } = instance.admin();
  await topics.createOrUpdate({ topic: 'jobs', readQueueNums: 1, writeQueueNums: 1 });
  const producer = instance.producer({ group: 'jobs', sendMsgTimeoutMs: 60_000 });
  await producer.start();
  for (let at = 0; at < 5; at++) await producer.send({ topic: 'jobs', body: `job-${at}`, keys: `job-${at}` });
  for (const [group, { orderly }] of Object.entries(GROUPS)) {
    const consumer = await popper(instance, group);
    const messages = await consumer.receive({ maxMessages: 4 });
    // The offset alone cannot say that job 2 is done.
    for (const at of [0, orderly ? 1 : 2]) await consumer.ack(messages[at]);
    await groups.setConsumeMode(group, 'jobs', 'POP');
  }
}

/** Makes dead letters of the five jobs, then dismisses one and resends one. */
export async function fillLetterStates({ testing }, instance) {
  const onMessage = () => ({ deadLetter: true, reason: 'refused' });
  const consumer = instance.pushConsumer({ group: 'sorting', subscriptions: new Map([['jobs', '*']]), onMessage, ...FROM_FIRST });
  await consumer.start();
  const deadLetters = instance.deadLetters();
  await testing.eventually(
    'all jobs are dead letters',
    () => deadLetters.list(['sorting']),
    ([count]) => count?.messages === 5,
  );
  await consumer.shutdown(60_000);
  await deadLetters.dismiss('sorting', { key: 'job-1' });
  await deadLetters.redrive('sorting', { key: 'job-3' });
}

export async function letterStatesOf(instance) {
  const { items } = await instance.deadLetters().browse('sorting');
  return items.map(({ message, state, reason }) => `${message.body}: ${state}, ${reason}`).sort();
}

/** What each group gets after the invisible time, until its offset is at the end of the queue. */
export async function poppedOf({ testing }, instance) {
  const found = {};
  for (const group of Object.keys(GROUPS)) {
    const consumer = await popper(instance, group);
    const lines = [];
    const receive = async () => {
      for (const message of await consumer.receive({ timeoutMs: 100 })) {
        lines.push(`${message.body} after ${message.reconsumeTimes} attempts`);
        await consumer.ack(message);
      }
      return instance.admin().groups.progress(group);
    };
    const isDone = (queues) => lines.length >= 3 && queues.every(({ offsets }) => offsets.consumerOffset === offsets.brokerOffset);
    await testing.eventually(`${group} has consumed its jobs`, receive, isDone);
    found[group] = GROUPS[group].orderly ? lines : lines.sort();
  }
  return found;
}
