import * as protocol from '../../../src/protocol/index.js';
import { eventually } from '../../../testing/eventually.js';
import { subscriptionTo } from '../../broker/broker-fixture.js';
import { onlyOurs, type Scenario, type ScenarioWorld } from './frame.js';
import { FOR_GOOD_MS, placesOf, Popper } from './popper.js';

const { SUCCESS, NO_MESSAGE, POLLING_TIMEOUT, INVALID_PARAMETER, PULL_NOT_FOUND, TOPIC_NOT_EXIST, MESSAGE_ILLEGAL } = protocol.ResponseCode;

/** Each use has its row in docs/reference/compat.md. */
const differing = <T>({ target }: ScenarioWorld, answers: { readonly apache: T; readonly ours: T }): T => answers[target];

const scene = (name: string, run: Scenario['run']): Scenario => ({ name, run, pairs: onlyOurs, needsNewest: true });
/** Apache takes seconds to bring a message back, and these scenes need its acknowledgements to be in time. */
const slowScene = (name: string, run: Scenario['run']): Scenario => ({ ...scene(name, run), isLong: true });

/** The requests of POP one by one: both brokers give the same answers, except where a scene says so. */
export const popAnswerScenarios: readonly Scenario[] = [
  scene('peeks, hands out and takes acknowledgements', async (world) => {
    const popper = await Popper.start(world, 2);
    const { caller, names } = popper;
    await popper.send(0, {}, {}, {});
    await popper.send(1, {}, {});
    const all = ['0:0', '0:1', '0:2', '1:0', '1:1'];
    const peek = () => caller.call(protocol.PeekMessage, { ...names, queueId: -1, maxMsgNums: 32 });
    const peeked = await peek();
    expect([peeked.header.restNum, placesOf(peeked.body).sort()]).toEqual([5, all]);

    const { code, header, places, handles } = await popper.pop();
    expect([code, header.restNum, header.invisibleTime, places.toSorted()]).toEqual([SUCCESS, 0, FOR_GOOD_MS, all]);
    expect(handles.map(({ queueId, queueOffset }) => `${queueId}:${queueOffset}`)).toEqual(places);
    expect(header.startOffsetInfo?.split(';').sort()).toEqual(['0 0 0', '0 1 0']);
    expect((await popper.progress())[0]).toEqual(differing(world, { apache: [3, 3, 3], ours: [0, 3, 3] }));

    const [first] = handles;
    expect([await popper.ack(first), await popper.ack(first)]).toEqual([SUCCESS, SUCCESS]);
    expect(await popper.ack(first, { offset: 99 })).toBe(NO_MESSAGE);
    expect(await popper.ack(first, { queueId: 9 })).toBe(MESSAGE_ILLEGAL);
    expect(await popper.ack(first, { topic: world.named('absent') })).toBe(TOPIC_NOT_EXIST);
    const batch = { c: names.consumerGroup, t: names.topic, r: '0', so: 0, q: 0, b: protocol.ackBits(0, [0, 1, 2]) };
    const times = { rq: header.reviveQid ?? 0, pt: header.popTime ?? 0, it: FOR_GOOD_MS };
    const ackAll = async (...acks: protocol.BatchAck[]) =>
      (await caller.call(protocol.BatchAckMessage, {}, { body: protocol.encodeBatchAckMessageRequestBody({ acks }) })).code;
    expect([await ackAll({ ...batch, ...times }), await ackAll()]).toEqual([SUCCESS, NO_MESSAGE]);
    expect((await popper.progress())[0]).toEqual([3, 3, 3]);
    expect([(await popper.pop()).code, (await peek()).code]).toEqual([POLLING_TIMEOUT, PULL_NOT_FOUND]);
  }),

  scene('holds a POP and a notification', async (world) => {
    const popper = await Popper.start(world);
    const anyQueue = { ...popper.names, queueId: -1 };
    const notify = async (pollTime: number) =>
      (await popper.caller.call(protocol.Notification, { ...anyQueue, pollTime, bornTime: 0 })).header;
    expect((await popper.pop({ pollTime: 200 })).code).toBe(POLLING_TIMEOUT);
    expect(await notify(200)).toEqual({ hasMsg: false, pollingFull: false });
    await popper.send(0, {});
    expect(await notify(0)).toEqual({ hasMsg: true, pollingFull: false });
    await popper.pop();

    const held = popper.next({ pollTime: 10_000 });
    const ask = () => popper.caller.call(protocol.PollingInfo, anyQueue);
    await eventually('the held POP', ask, ({ header }) => header.pollingNum === 1);
    await popper.send(0, {});
    expect((await held).places).toEqual(['0:1']);
    expect((await popper.caller.call(protocol.PopRollback, {})).code).toBe(SUCCESS);
  }),

  scene('refuses numbers out of range', async (world) => {
    const popper = await Popper.start(world);
    await popper.send(0, {}, {}, {}, {}, {});
    const codeOf = async (fields: Parameters<Popper['pop']>[0]) => (await popper.pop({ maxMsgNums: 1, ...fields })).code;
    expect([await codeOf({ maxMsgNums: 33 }), await codeOf({ queueId: 1 })]).toEqual([INVALID_PARAMETER, INVALID_PARAMETER]);
    expect(await codeOf({ topic: world.named('absent') })).toBe(TOPIC_NOT_EXIST);
    expect((await popper.pop({ maxMsgNums: 1, initMode: 1 })).places).toEqual(['0:0']);
    expect(await codeOf({ maxMsgNums: 0 })).toBe(differing(world, { apache: POLLING_TIMEOUT, ours: INVALID_PARAMETER }));
    expect(await codeOf({ bornTime: Date.now() - 60_000 })).toBe(differing(world, { apache: POLLING_TIMEOUT, ours: SUCCESS }));
    for (const invisibleTime of [0, 4 * 86_400_000])
      expect(await codeOf({ invisibleTime })).toBe(differing(world, { apache: SUCCESS, ours: INVALID_PARAMETER }));
  }),

  scene('filters by tag and by SQL92, for the whole group', async (world) => {
    const popper = await Popper.start(world);
    await popper.send(0, { TAGS: 'A' }, { TAGS: 'B' }, { TAGS: 'A' });
    expect((await popper.pop({ expType: 'TAG', exp: 'B' })).places).toEqual(['0:1']);
    expect((await popper.pop({ expType: 'TAG', exp: 'A' })).code).toBe(POLLING_TIMEOUT);
    await popper.send(0, { size: '1' }, { size: '2' });
    expect((await popper.pop({ expType: 'SQL92', exp: 'size = ' })).code).toBe(protocol.ResponseCode.SUBSCRIPTION_PARSE_FAILED);
    expect((await popper.pop({ expType: 'SQL92', exp: 'size = 2' })).places).toEqual(['0:4']);
  }),

  scene('blocks an ordered queue for all but the same attempt', async (world) => {
    const popper = await Popper.start(world);
    await popper.send(0, {}, {}, {}, {});
    const attempt = (attemptId: string) => ({ order: true, attemptId, maxMsgNums: 3 });
    const lost = await popper.pop(attempt('a'));
    expect([lost.header.reviveQid, lost.places]).toEqual([protocol.ORDERED_REVIVE_QUEUE, ['0:0', '0:1', '0:2']]);
    expect((await popper.pop(attempt('b'))).code).toBe(POLLING_TIMEOUT);
    const { places, handles, header } = await popper.pop(attempt('a'));
    expect([places, header.orderCountInfo]).toEqual([lost.places, '0 0 0']);
    expect([await popper.ack(handles[0]), await popper.ack(handles[2]), await popper.change(handles[1], 1)]).toEqual([0, 0, 0]);
    expect(await popper.progress()).toEqual([differing(world, { apache: [1, 1, 4], ours: [1, 3, 4] })]);

    const again = await popper.next({ ...attempt('c'), maxMsgNums: 2 });
    expect(again.places).toEqual(differing(world, { apache: ['0:1', '0:2'], ours: ['0:1'] }));
    for (const handle of again.handles) await popper.change(handle, 0, true);
    const last = await popper.next({ ...attempt('d'), maxMsgNums: 1 });
    const counts = [again, last].map((answer) => protocol.decodePopLists(answer.header)[0]?.counts?.[0]);
    expect(counts).toEqual(differing(world, { apache: [1, 2], ours: [1, 1] }));
  }),

  scene('hands out the highest priority first', async (world) => {
    const popper = await Popper.start(world, 3, { '+message.type': 'PRIORITY' });
    await popper.send(0, ...['0', '0', '2', '2', '1', '1'].map((level) => ({ [protocol.PropertyName.PRIORITY]: level })));
    expect((await popper.pop({ maxMsgNums: 5 })).places).toEqual(['2:0', '2:1', '1:0', '1:1', '0:0']);
  }),

  scene('counts the messages of batches to a topic with queue.type=BatchCQ', async (world) => {
    const popper = await Popper.start(world, 1, { '+queue.type': 'BatchCQ' });
    const body = protocol.encodeBatchBody(['a', 'b', 'c'].map((text) => ({ flag: 0, body: Buffer.from(text), properties: '' })));
    const batch = { batch: true, properties: protocol.printProperties(new Map([['UNIQ_KEY', 'AB']])) };
    const send = async () => (await popper.caller.send(popper.names.topic, body, batch)).header.queueOffset;
    expect([await send(), await send()]).toEqual([0, 3]);
    await popper.untilEnd(0, 6);
    const offsets = differing(world, { apache: [0, 3], ours: [0, 1, 2, 3, 4, 5] });
    expect((await popper.pop()).places).toEqual(offsets.map((offset) => `0:${offset}`));
  }),

  scene('assigns queues by the mode of the group', async (world) => {
    const { caller, names } = await Popper.start(world, 2);
    const question = { ...names, clientId: caller.clientId, strategyName: 'AVG', messageModel: 'CLUSTERING' } as const;
    const assigned = async () => {
      const { body } = await caller.call(protocol.QueryAssignment, {}, { body: protocol.encodeQueryAssignmentRequestBody(question) });
      const { messageQueueAssignments: rows } = protocol.decodeQueryAssignmentResponseBody(body);
      return rows.map(({ mode, messageQueue }) => `${mode} ${messageQueue?.brokerName} ${messageQueue?.queueId}`).sort();
    };
    expect(await assigned()).toEqual([]);
    await caller.subscribe(names.consumerGroup, subscriptionTo(names.topic));
    expect(await eventually('queues', assigned, (rows) => rows.length > 0)).toEqual(['PULL broker-a 0', 'PULL broker-a 1']);
    await world.admin.groups.setConsumeMode(names.consumerGroup, names.topic, 'POP');
    expect(await assigned()).toEqual(['POP broker-a -1']);
  }),

  slowScene('delivers again from the retry topic, up to the limit of the group', async (world) => {
    const popper = await Popper.start(world);
    const { consumerGroup: groupName, topic } = popper.names;
    await world.admin.groups.createOrUpdate({ groupName, retryMaxTimes: 1 });
    await popper.send(0, {});
    const first = await popper.pop({ invisibleTime: 2000 });
    const { records, handles } = await popper.next({ invisibleTime: 2000 });
    const stored = differing(world, { apache: topic, ours: protocol.popRetryTopic(groupName, topic, 1) });
    expect([handles[0]?.retryFlag, records[0]?.topic, records[0]?.reconsumeTimes]).toEqual([1, stored, 1]);
    const properties = { KEYS: 'popped', ORIGIN_GROUP: groupName, '1ST_POP_TIME': String(first.header.popTime) };
    expect(Object.fromEntries(records[0]?.properties ?? [])).toMatchObject(properties);

    if (world.target === 'apache') return expect((await popper.next()).records[0]?.reconsumeTimes).toBe(2);
    await popper.untilEnd(0, 2, stored);
    expect((await popper.pop()).code).toBe(POLLING_TIMEOUT);
    await popper.untilEnd(0, 1, protocol.dlqTopic(groupName));
  }),

  slowScene('takes handles that are not the newest', async (world) => {
    const popper = await Popper.start(world);
    await popper.send(0, { KEYS: 'changed first' }, { KEYS: 'acknowledged first' }, { KEYS: 'last' });
    const [changed, acknowledged, last] = (await popper.pop()).handles;
    const codes = [await popper.change(changed, 10_000), await popper.ack(changed), await popper.ack(acknowledged)];
    expect(codes).toEqual([SUCCESS, SUCCESS, SUCCESS]);
    expect(await popper.change(acknowledged, 10_000)).toBe(differing(world, { apache: SUCCESS, ours: NO_MESSAGE }));
    await popper.change(last, 11_000);
    const expected = differing(world, { apache: ['acknowledged first', 'changed first', 'last'], ours: ['last'] });
    const keys: unknown[] = [];
    while (keys.length < expected.length) keys.push(...(await popper.next()).records.map(({ properties }) => properties.get('KEYS')));
    expect(keys.sort()).toEqual(expected);
  }),

  slowScene('does not count a message that is handed back', async (world) => {
    const popper = await Popper.start(world);
    await popper.send(0, {});
    expect(await popper.change((await popper.pop()).handles[0], 0, true)).toBe(SUCCESS);
    const { records, handles } = await popper.next();
    expect([records[0]?.reconsumeTimes, handles[0]?.retryFlag]).toEqual([0, differing(world, { apache: 1, ours: 0 })]);
  }),

  slowScene('resets a group with messages in flight', async (world) => {
    const popper = await Popper.start(world);
    const { consumerGroup: group, topic } = popper.names;
    await popper.send(0, {}, {});
    const [handle] = (await popper.pop({ maxMsgNums: 1 })).handles;
    const toTheEnd = { group, topic, timestamp: -1, isForce: true, queueId: -1 };
    expect((await popper.caller.call(protocol.InvokeBrokerToResetOffset, toTheEnd)).code).toBe(SUCCESS);
    expect((await popper.pop()).code).toBe(POLLING_TIMEOUT);
    expect(await popper.change(handle, 1)).toBe(differing(world, { apache: SUCCESS, ours: NO_MESSAGE }));
    if (world.target === 'apache') expect((await popper.next()).records[0]?.reconsumeTimes).toBe(1);
    else expect(await popper.progress()).toEqual([[2, 2, 2]]);
  }),
];
