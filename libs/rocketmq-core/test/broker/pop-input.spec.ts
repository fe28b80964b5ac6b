import { GetAllSubscriptiongroupConfig, ResponseCode } from '../../src/protocol/index.js';
import { BrokerFixture } from './broker-fixture.js';
import { PopClient } from './pop-client.js';

let fixture: BrokerFixture;
let consumer: PopClient;

beforeEach(async () => {
  fixture = new BrokerFixture();
  await fixture.start({ autoCreateSubscriptionGroup: true });
  consumer = new PopClient(fixture.client());
  await consumer.createTopic(1);
});
afterEach(() => fixture.close());

describe('bad input', () => {
  const { INVALID_PARAMETER, TOPIC_NOT_EXIST, SUBSCRIPTION_PARSE_FAILED, NO_MESSAGE, MESSAGE_ILLEGAL } = ResponseCode;
  const FOUR_DAYS_MS = 4 * 86_400_000;

  it('to a POP gets its code and creates no group', async () => {
    await consumer.send(['a']);
    const cases = [
      [{ maxMsgNums: 0 }, INVALID_PARAMETER],
      [{ maxMsgNums: 33 }, INVALID_PARAMETER],
      [{ invisibleTime: 0 }, INVALID_PARAMETER],
      [{ invisibleTime: FOUR_DAYS_MS }, INVALID_PARAMETER],
      [{ queueId: 1 }, INVALID_PARAMETER],
      [{ attemptId: 'x'.repeat(256) }, INVALID_PARAMETER],
      [{ topic: '%RETRY%G' }, INVALID_PARAMETER],
      [{ topic: 'Unknown' }, TOPIC_NOT_EXIST],
      [{ exp: '||' }, SUBSCRIPTION_PARSE_FAILED],
      [{ exp: 'a', expType: 'XPATH' }, SUBSCRIPTION_PARSE_FAILED],
      [{ exp: 'a = ', expType: 'SQL92' }, SUBSCRIPTION_PARSE_FAILED],
    ] as const;
    for (const [more, code] of cases) expect([more, (await consumer.answer(more)).code]).toEqual([more, code]);
    const { body } = await consumer.client.call(GetAllSubscriptiongroupConfig, {});
    expect(body?.toString()).not.toContain('"G"');
  });

  it('to an acknowledgement or a change gets its code and leaves the message in flight', async () => {
    await consumer.send(['a']);
    const message = await consumer.next();
    const future = message.extraInfo.replace(`${message.popTime}`, `${message.popTime + 1}`);
    const cases = [
      [{ extraInfo: 'forged' }, INVALID_PARAMETER, INVALID_PARAMETER],
      [{ topic: 'Unknown' }, TOPIC_NOT_EXIST, TOPIC_NOT_EXIST],
      [{ queueId: 1 }, MESSAGE_ILLEGAL, MESSAGE_ILLEGAL],
      [{ queueOffset: 1 }, NO_MESSAGE, NO_MESSAGE],
      [{ extraInfo: future }, 0, NO_MESSAGE],
    ] as const;
    for (const [more, ...codes] of cases) {
      const wrong = { ...message, ...more };
      expect([more, await consumer.ack(wrong), (await consumer.change(wrong, 0)).code]).toEqual([more, ...codes]);
    }
    for (const time of [-1, FOUR_DAYS_MS]) expect((await consumer.change(message, time)).code).toBe(INVALID_PARAMETER);
    for (const more of [{ r: '3' }, { b: Buffer.alloc(256 * 1024 + 1, 1) }])
      expect((await consumer.batchAck([message], more)).code).toBe(INVALID_PARAMETER);
    expect([await consumer.progress(), await consumer.texts()]).toEqual([{ floor: 0, cursor: 1 }, []]);
  });
});
