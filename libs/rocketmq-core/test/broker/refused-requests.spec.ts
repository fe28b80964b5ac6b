import { DeleteTopicInBroker, GetBrokerLiteInfo, ResponseCode } from '../../src/protocol/index.js';
import { BrokerFixture, subscriptionTo } from './broker-fixture.js';

const fixture = new BrokerFixture();
const lines: Readonly<Record<string, unknown>>[] = [];
const log = (_: string, message: string, fields = {}) => void (message === 'a request was refused' && lines.push(fields));

beforeAll(async () => {
  await fixture.start({ autoCreateTopicEnable: false }, { logger: { log } });
});
afterAll(() => fixture.close());
beforeEach(() => void lines.splice(0));

describe('a refused request', () => {
  it('has one line in the log with client, command, code and reason, however often it is repeated', async () => {
    const client = fixture.client();
    for (let i = 0; i < 20; i += 1) expect((await client.send('Unknown', 'a')).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    const address = expect.stringMatching(/^127\.0\.0\.1:\d+$/) as string;
    const reason = expect.stringContaining('Unknown') as string;
    expect(lines).toEqual([{ client: address, request: 'SEND_MESSAGE_V2', code: ResponseCode.TOPIC_NOT_EXIST, reason }]);
    await client.call(DeleteTopicInBroker, { topic: 'TBW102' });
    await client.call(GetBrokerLiteInfo, {});
    expect(lines.map(({ code }) => code)).toEqual([
      ResponseCode.TOPIC_NOT_EXIST,
      ResponseCode.INVALID_PARAMETER,
      ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
    ]);
  });

  it('is not what a consumer gets that waits for messages', async () => {
    const client = fixture.client();
    await client.pull('SELF_TEST_TOPIC', 0);
    expect(lines).toEqual([]);
  });

  it('is not logged when a pull arrives before the heartbeat with its subscription, as it can after a restart', async () => {
    const client = fixture.client();
    const pull = () => client.pull('SELF_TEST_TOPIC', 0, { consumerGroup: 'Early', sysFlag: 0, subscription: undefined });
    expect((await pull()).code).toBe(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    await client.subscribe('Early', subscriptionTo('Other'));
    expect((await pull()).code).toBe(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    expect(lines).toEqual([]);
  });

  it('is logged when rejectPullConsumerEnable refuses a consumer', async () => {
    const strict = new BrokerFixture();
    await strict.start({ rejectPullConsumerEnable: true }, { logger: { log } });
    await strict
      .client()
      .pull('SELF_TEST_TOPIC', 0)
      .finally(() => strict.close());
    expect(lines).toMatchObject([{ request: 'PULL_MESSAGE', code: ResponseCode.SUBSCRIPTION_NOT_EXIST }]);
  });
});
