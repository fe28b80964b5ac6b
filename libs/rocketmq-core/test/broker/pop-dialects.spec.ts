// Where Apache's clients get Apache's behaviour, and ours keep that of our releases.
import { InvokeBrokerToResetOffset, type LanguageName } from '../../src/protocol/index.js';
import { BrokerFixture } from './broker-fixture.js';
import { PopClient, type PoppedMessage } from './pop-client.js';

let fixture: BrokerFixture;

beforeEach(() => (fixture = new BrokerFixture()).start());
afterEach(() => fixture.close());

/** A consumer that has three of the five messages of a queue. */
async function holding(language: LanguageName, order: boolean) {
  const consumer = new PopClient(fixture.client('client', [], language));
  await consumer.createTopic(1);
  await consumer.send([...'abcde']);
  const [a, b, c] = (await consumer.pop({ order, maxMsgNums: 3 })) as [PoppedMessage, PoppedMessage, PoppedMessage];
  return { consumer, a, b, c };
}

async function restart(): Promise<void> {
  await fixture.stop();
  await fixture.start();
}

describe('an ordered queue', () => {
  it.each([
    ['JAVA', 'fails', 'bcde'],
    ['JAVA', 'succeeds', 'de'],
    ['NODE_JS', 'fails', 'b'],
  ] as const)('of a %s client, whose open message %s after a restart, goes on with %s', async (language, outcome, texts) => {
    const { consumer, a, b, c } = await holding(language, true);
    await consumer.batchAck([a, c]);
    await restart();
    expect(await consumer.progress()).toEqual({ floor: 1, cursor: 3 });
    await (outcome === 'fails' ? consumer.change(b, 0) : consumer.ack(b));
    expect(await consumer.texts({ order: true })).toEqual([...texts]);
  });

  it('leaves its dead letters to a client of Apache', async () => {
    const { consumer, a, b, c } = await holding('JAVA', true);
    for (const message of [a, b, c]) await consumer.change(message, 0);
    let message = await consumer.next({ order: true, maxMsgNums: 1 });
    for (let retry = 1; retry < 20; retry++) {
      await consumer.change(message, 0);
      message = await consumer.next({ order: true, maxMsgNums: 1 });
    }
    expect(message).toMatchObject({ text: 'a', failures: 20 });
  });
});

describe('a reset', () => {
  it.each([
    { language: 'JAVA', order: false, offset: 4, next: 'e', retried: 'b' },
    { language: 'JAVA', order: false, offset: 2, next: 'cde', retried: 'b' },
    { language: 'JAVA', order: true, offset: 4, next: 'e', retried: '' },
    { language: 'NODE_JS', order: false, offset: 4, next: 'e', retried: '' },
  ] as const)('past messages in flight: %j', async ({ language, order, offset, next, retried }) => {
    const { consumer, a, b } = await holding(language, order);
    await restart();
    await consumer.client.call(InvokeBrokerToResetOffset, { topic: 'T', group: 'G', timestamp: 0, isForce: true, queueId: 0, offset });
    expect(await consumer.texts({ order })).toEqual([...next]);
    await consumer.ack(a);
    for (const message of [a, b]) await consumer.change(message, 0);
    expect(await consumer.texts({ order, pollTime: 1000 })).toEqual([...retried]);
  });
});
