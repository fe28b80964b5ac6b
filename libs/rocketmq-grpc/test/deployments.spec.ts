import { eventually } from 'rocketmq-core/internal/testing';
import { Bed } from './kit/bed.js';
import { bodiesOf, handleOf, names, type RawClient, seconds, subscribing } from './kit/raw-client.js';

const tagged = (expression: string) => ({ filterExpression: { type: 'TAG', expression } });

describe('a group whose gRPC consumers subscribe to different tags', () => {
  let bed: Bed;

  beforeEach(async () => {
    bed = await Bed.start();
    await bed.createTopic('t');
  });
  afterEach(() => bed.stop());

  async function member(tag: string, endpoint?: string) {
    const client = bed.client(endpoint);
    await client.telemetry(subscribing('g', 't', tag));
    return client;
  }

  /** Sends messages with the tag `new`, and then receives with the tag `old`. */
  async function pollPastNew(client: RawClient, count = 1) {
    for (let sent = 0; sent < count; sent++) await client.send('t', 'kept', { tag: 'new' });
    expect((await client.receive('g', 't', { ...tagged('old'), longPollingTimeout: seconds(1) })).code).toBe('MESSAGE_NOT_FOUND');
  }

  const takeNew = async (client: RawClient, count = 1) => bodiesOf(await client.take(count, 'g', 't', tagged('new')));
  const hasOneMember = async () => (await bed.admin.groups.connections('g', bed.broker.address))?.connectionSet.length === 1;

  it('keeps the messages of a member that has crashed', async () => {
    const old = await member('old');
    await (await member('new')).close();
    await eventually(() => bed.pass(3000, old).then(hasOneMember));
    await pollPastNew(old);
    expect(await takeNew(bed.client())).toEqual(['kept']);
  });

  it('skips the messages of a member that has shut down', async () => {
    const old = await member('old');
    await (await member('new')).call('NotifyClientTermination', {});
    await eventually(hasOneMember);
    await pollPastNew(old);
    expect(await bed.admin.groups.lag('g')).toBe(0);
  });

  it('keeps the messages of the member that reconnects last after a restart of the gateway', async () => {
    for (const tag of ['old', 'new']) await member(tag);
    await bed.gateway.stop(1000);
    const { endpoint } = await bed.addGateway(bed.broker);
    await pollPastNew(bed.client(endpoint));
    expect(await takeNew(bed.client(endpoint))).toEqual(['kept']);
  });

  it('keeps the messages of a member when another one receives before it has sent its settings', async () => {
    const known = await member('new');
    await pollPastNew(bed.client());
    expect(await takeNew(known)).toEqual(['kept']);
  });

  it('keeps the messages of a member from its first receive with a new filter', async () => {
    const [old, changed] = [await member('old'), await member('old')];
    await changed.receive('g', 't', { ...tagged('new'), longPollingTimeout: seconds(0) });
    await pollPastNew(old);
    expect(await takeNew(changed)).toEqual(['kept']);
  });

  it.each([true, false])('redelivers a message only to its subscriber when consumeMessageOrderly is %s', async (consumeMessageOrderly) => {
    await bed.admin.groups.createOrUpdate({ groupName: 'g', consumeMessageOrderly });
    const [old, subscriber] = [await member('old'), await member('new')];
    await old.send('t', 'kept', { tag: 'new' });
    const receiptHandle = handleOf((await subscriber.take(1, 'g', 't', tagged('new')))[0]);
    await subscriber.call('ChangeInvisibleDuration', { ...names('g', 't'), receiptHandle, invisibleDuration: seconds(0), suspend: true });
    await old.send('t', 'in another queue', { tag: 'old' });
    expect(bodiesOf(await old.take(1, 'g', 't', tagged('old')))).toEqual(['in another queue']);
    expect(await takeNew(subscriber)).toEqual(['kept']);
  });

  it('keeps the messages of a member on a broker that has just been added', async () => {
    const [old, other] = [await member('old'), await member('new', (await bed.addGateway(bed.broker)).endpoint)];
    await bed.addBroker('broker-b');
    await bed.createTopic('t');
    await old.call('QueryRoute', { topic: { name: 't' } });
    await pollPastNew(old, 8);
    await old.receive('g', 't', { ...tagged('old'), longPollingTimeout: seconds(6) });
    expect(await takeNew(other, 8)).toHaveLength(8);
  });

  it('keeps the messages of a member when a slave becomes the master', async () => {
    const slave = await bed.addBroker('replica', { broker: { brokerName: 'broker-a', brokerId: 1, brokerRole: 'SLAVE' } });
    for (const tag of ['old', 'new']) await member(tag);
    for (const server of [bed.gateway, bed.broker, slave.gateway, slave.broker]) await server.stop(1000);
    const { endpoint } = (await bed.addBroker('replica', { broker: { brokerName: 'broker-a' } })).gateway;
    await pollPastNew(await member('old', endpoint));
    expect(await takeNew(bed.client(endpoint))).toEqual(['kept']);
  });
});
