import { encodeFrame, type Frame, RequestCode, ResponseCode } from '../../src/protocol/index.js';
import { ScriptedPeer } from '../../testing/index.js';
import { BrokerFixture } from './broker-fixture.js';

const fixture = new BrokerFixture();
const peers: ScriptedPeer[] = [];

beforeAll(() => fixture.start({ enablePropertyFilter: true }));
afterAll(async () => {
  for (const peer of peers) peer.close();
  await fixture.close();
});

const NOW_MS = 1_790_000_000_000n;
const clocks = {
  milliseconds: (ms: bigint) => ms,
  nanoseconds: (ms: bigint) => ms * 1_000_000n + 123_456n,
  ticks: (ms: bigint) => (ms + 62_135_596_800_000n) * 10_000n,
};

/** A client in the group `name`, of the topic `name`. Its heartbeats have capital letters, and no hash codes of tags. */
async function clientOf(name: string, language = 'DOTNET') {
  const peer = await ScriptedPeer.connect(Number(fixture.broker.address.split(':')[1]));
  const ClientID = `client-${peers.push(peer)}`;
  async function next(isWanted: (frame: Frame) => boolean): Promise<Frame> {
    const frame = await peer.receive();
    return isWanted(frame) ? frame : next(isWanted);
  }
  async function ask(code: number, fields: object, body = '') {
    const ext = new Map(
      Object.entries({ topic: name, consumerGroup: name, queueId: 0, ...fields }).map(([key, value]) => [key, String(value)]),
    );
    await peer.send(
      ...encodeFrame({
        code,
        language,
        version: 407,
        opaque: 1,
        flag: 0,
        remark: undefined,
        serialization: 'JSON',
        ext,
        body: Buffer.from(body),
      }),
    );
    const answer = await next(({ flag }) => (flag & 1) === 1);
    expect([answer.code, answer.remark]).toContain(ResponseCode.SUCCESS);
    return String(answer.body);
  }
  return {
    next,
    ask,
    subscribe(ExpressionType: string, tag: string, version: bigint, MessageModel = 'Clustering') {
      const SubString = ExpressionType === 'TAG' ? tag : `TAGS = '${tag}'`;
      const SubscriptionDataSet = [{ Topic: name, ExpressionType, SubString, SubVersion: '?' }];
      const text = JSON.stringify({ ClientID, ConsumerDataSet: [{ GroupName: name, MessageModel, SubscriptionDataSet }] });
      return ask(RequestCode.HEART_BEAT, {}, text.replace('"?"', String(version)));
    },
    send(tag: string) {
      const header = { defaultTopic: 'TBW102', defaultTopicQueueNums: 1, bornTimestamp: 1, maxReconsumeTimes: '', reconsumeTimes: null };
      return ask(RequestCode.SEND_MESSAGE, { ...header, properties: `TAGS\u0001${tag}` }, `for ${tag}`);
    },
    pull: (subVersion: bigint) =>
      ask(RequestCode.PULL_MESSAGE, { queueOffset: 0, maxMsgNums: 32, sysFlag: 2, suspendTimeoutMillis: 5000, subVersion }),
  };
}

describe.each(['TAG', 'SQL92'])('a new filter of the type %s', (type) => {
  it.each(Object.entries(clocks))('wins against an old member that counts in %s, whatever its own unit', async (oldUnit, oldClock) => {
    for (const [unit, clock] of Object.entries(clocks)) {
      const name = `${type}-${oldUnit}-${unit}`;
      const [old, current] = [await clientOf(name), await clientOf(name)];
      await old.subscribe(type, 'A', oldClock(NOW_MS));
      await current.subscribe(type, 'B', clock(NOW_MS + 1000n));
      await old.subscribe(type, 'A', oldClock(NOW_MS));
      await current.send('B');
      expect(await current.pull(clock(NOW_MS + 1000n))).toContain('for B');
    }
  });

  it('holds for its member after an old one has raised its version', async () => {
    const [old, current] = [await clientOf(`${type}-raised`), await clientOf(`${type}-raised`)];
    await current.subscribe(type, 'B', NOW_MS);
    await old.subscribe(type, 'A', NOW_MS + 1n);
    await old.ask(RequestCode.UNREGISTER_CLIENT, {});
    for (const tag of 'CB') await current.send(tag);
    expect((await current.pull(NOW_MS)).match(/for ./g)).toEqual(['for B']);
  });

  it.each(['rolling', 'stopped'])('replaces that of a former member whose clock was ahead: %s', async (deployment) => {
    const [old, current] = [await clientOf(type + deployment), await clientOf(type + deployment)];
    await old.subscribe(type, 'A', 2n ** 63n - 1n);
    if (deployment === 'rolling') await current.subscribe(type, 'B', NOW_MS);
    await old.ask(RequestCode.UNREGISTER_CLIENT, {});
    await current.subscribe(type, 'B', NOW_MS);
    await current.send('B');
    expect(await current.pull(NOW_MS)).toContain('for B');
  });
});

it('filters by SQL that the pull of a Go client calls a tag, also before its next heartbeat', async () => {
  const [old, current, reconnected] = await Promise.all([clientOf('poll', 'GO'), clientOf('poll', 'GO'), clientOf('poll', 'GO')]);
  await old.subscribe('SQL92', 'A', NOW_MS);
  await current.subscribe('SQL92', 'B', NOW_MS + 1n);
  for (const tag of 'ABC') await current.send(tag);
  const header = { queueOffset: 0, maxMsgNums: 32, sysFlag: 4, expressionType: 'TAG' };
  const poll = async ({ ask }: typeof old, subscription: string) =>
    (await ask(RequestCode.PULL_MESSAGE, { ...header, subscription })).match(/for ./g);
  expect(await poll(old, "TAGS = 'A'")).toEqual(['for A']);
  expect(await poll(reconnected, "TAGS = 'B'")).toEqual(['for B']);
  expect(await poll(current, 'C')).toEqual(['for C']);
});

it('sends a reset to each member in the form that it reads', async () => {
  const [operator, ...members] = await Promise.all([clientOf('reset'), clientOf('reset', 'CPP'), clientOf('reset', 'GO')]);
  await operator.send('A');
  for (const member of members) await member.subscribe('TAG', '*', NOW_MS, 'BroadCasting');
  await operator.ask(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { group: 'reset', timestamp: 1000, isForce: true });
  const resets = await Promise.all(members.map(({ next }) => next(({ code }) => code === RequestCode.RESET_CONSUMER_CLIENT_OFFSET)));
  expect(resets.map(({ body }) => String(body).slice(0, 17))).toEqual(['{"offsetTable":[{', '{"offsetTable":{{']);
});
