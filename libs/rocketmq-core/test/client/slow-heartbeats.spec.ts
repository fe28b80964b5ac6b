import { jest } from '@jest/globals';
import { ClientInstance, type PushConsumer } from '../../src/client/index.js';
import { QueryConsumerOffset, ResponseCode, UnregisterClient, UpdateConsumerOffset } from '../../src/protocol/index.js';
import { silentLogger, sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { ScriptedBroker } from './scripted-broker.js';

describe('a new group that starts at the end, at a broker that creates groups as Apache does', () => {
  let nameServer: ScriptedBroker;
  let broker: ScriptedBroker;
  let client: ClientInstance;

  beforeEach(async () => {
    [nameServer, broker] = await Promise.all([ScriptedBroker.start(), ScriptedBroker.start()]);
    nameServer.replicas = { 0: broker };
    Object.assign(broker, { hasOffset: false, commitCode: ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST });
  });
  afterEach(async () => {
    await client.shutdown(100);
    await Promise.all([nameServer.stop(), broker.stop()]);
  });

  async function newConsumer(mqClientApiTimeoutMs: number): Promise<PushConsumer> {
    client = new ClientInstance({ namesrvAddr: nameServer.namesrvAddr, mqClientApiTimeoutMs, logger: silentLogger });
    await client.start();
    const subscriptions = new Map([['T', '*']]);
    return client.pushConsumer({ group: 'G', subscriptions, consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET', onMessage: () => undefined });
  }

  /** Also forgets the commits that the broker has refused. */
  function createGroup(): void {
    broker.commitCode = ResponseCode.SUCCESS;
    broker.requests.length = 0;
  }

  it('has stored its position when it has started, although its heartbeat took far longer than the timeout', async () => {
    const consumer = await newConsumer(3000);
    broker.heartbeatGate = sleep(new SystemClock(), 10_000).then(createGroup);
    await consumer.start();
    expect(broker.requests).toContain(UpdateConsumerOffset.name);
    expect([broker.commitCode, client.reachability]).toEqual([ResponseCode.SUCCESS, 'connected']);
  });

  it('does not start if the broker responds but never finishes the heartbeat', async () => {
    const consumer = await newConsumer(200);
    broker.heartbeatGate = new Promise(() => undefined);
    const message = expect.stringContaining('has not created the group G') as string;
    await expect(consumer.start()).rejects.toMatchObject({ message, retriable: true });
  });

  it('does not start while its only broker is silent, and starts afterwards', async () => {
    const consumer = await newConsumer(1500);
    let release = (): void => undefined;
    broker.heartbeatGate = new Promise<void>((resolve) => (release = resolve));
    for (const { name } of [QueryConsumerOffset, UnregisterClient]) broker.unanswered.add(name);
    const message = expect.stringMatching(/^failed to store where the group G starts in T/) as string;
    await expect(consumer.start()).rejects.toMatchObject({ message, retriable: true });
    broker.unanswered.clear();
    release();
    createGroup();
    await eventually(() =>
      consumer.start().then(
        () => true,
        () => false,
      ),
    );
    expect(broker.requests).toContain(UpdateConsumerOffset.name);
  });

  it('takes the queues of a lite pull subscription whose position could not be stored', async () => {
    await newConsumer(1500);
    const consumer = client.litePullConsumer({ group: 'L', consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET' });
    await consumer.start();
    const rebalance = jest.spyOn(consumer, 'rebalance');
    broker.unanswered.add(QueryConsumerOffset.name);
    await expect(consumer.subscribe('T')).rejects.toThrow('failed to store where the group L starts in T');
    expect(rebalance).toHaveBeenCalled();
    broker.unanswered.clear();
    await eventually(() => consumer.assignment.length === 1);
  });

  it('starts if the broker answers the heartbeat but does not create the group', async () => {
    const consumer = await newConsumer(3000);
    await consumer.start();
    expect(consumer.state).toBe('running');
  });
});
