import type { BrokerConfig } from '../../src/broker/index.js';
import { decodeRecords, UpdateBrokerConfig } from '../../src/protocol/index.js';
import { BrokerFixture, type TestClient } from './broker-fixture.js';

let fixture: BrokerFixture;
afterEach(() => fixture.close());

async function filledBroker(config: Partial<BrokerConfig>): Promise<TestClient> {
  fixture = new BrokerFixture();
  await fixture.start(config);
  const client = fixture.client();
  await client.send('Backlog', 'first');
  await Promise.all(Array.from({ length: 200 }, () => client.send('Backlog', 'more')));
  return client;
}

/** The sizes of the responses to a consumer of Apache and to one of this project, each of which asks for 200 messages. */
async function responseSizes(client: TestClient): Promise<number[]> {
  const answers = [
    await client.pull('Backlog', 0, { maxMsgNums: 200 }),
    await client.pull('Backlog', 0, { maxMsgNums: 200, largePull: true }),
  ];
  return answers.map(({ body }) => decodeRecords(body ?? Buffer.alloc(0)).length);
}

describe('the number of messages in the response to a pull', () => {
  it.each<[Partial<BrokerConfig>, number[]]>([
    [{}, [32, 160]],
    [{ maxTransferCountOnMessageInMemory: 32 }, [32, 32]],
    [{ maxTransferCountOnMessageInMemory: 100 }, [100, 100]],
    [{ maxTransferCountOnMessageInMemory: 10, maxTransferCountOnLargePull: 50 }, [10, 50]],
    [{ pullBatchMaxMessageCount: 20 }, [20, 20]],
  ])('follows the settings %j', async (config, sizes) => {
    expect(await responseSizes(await filledBroker(config))).toEqual(sizes);
  });

  it('follows a limit that an operator sets while the broker runs', async () => {
    const client = await filledBroker({ updateBrokerConfigEnable: true });
    await client.call(UpdateBrokerConfig, {}, { body: Buffer.from('maxTransferCountOnMessageInMemory=32') });
    expect(await responseSizes(client)).toEqual([32, 32]);
  });
});
