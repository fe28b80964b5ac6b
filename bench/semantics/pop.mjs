// POP: the server's CPU time for a message, the lateness of redeliveries, and many groups and held requests.
// The consumers are plain requests, so that both brokers get the same ones.
import { setTimeout as sleep } from 'node:timers/promises';
import * as protocol from 'rocketmq-core/protocol';
import { Wire } from '../growth/wire.mjs';
import { cpuSeconds, threadsNamed } from '../processes.mjs';
import { labelled } from '../labels.mjs';

// Apache refuses requests that have waited for 5 s, which happens with 1,000 groups.
export const settings = { brokerFastFailureEnable: false };

const QUEUES = 8;
const BATCH = 50;
const BACKLOG = 8000;
const INVISIBLE_MS = 2000;
const HOLD_MS = 15_000;
const [FEW, MANY] = [100, 1000];
/** After this time without a delivery, the remaining held requests are taken to have missed their message. */
const QUIET_MS = 100;
const body = Buffer.alloc(1024, 'x');
export const times = (count, run) => Promise.all(Array.from({ length: count }, (_, at) => run(at)));
const groupName = (number) => `bench-pop-${number}`;
const { SUCCESS, POLLING_TIMEOUT } = protocol.ResponseCode;

/** A topic, and the requests of its consumers. */
export class Topic {
  #sent = 0;

  constructor({ wire, producer }, name, queues) {
    Object.assign(this, { wire, producer, name, queues });
  }

  static async create(rig, name, queues = QUEUES) {
    await rig.admin.topics.createOrUpdate({ topic: name, readQueueNums: queues, writeQueueNums: queues });
    while ((await rig.admin.topics.route(name)) === undefined) await sleep(100);
    return new Topic(rig, name, queues);
  }

  /** The offsets go with it, so they cost later measurements nothing. */
  delete() {
    return this.#ask(protocol.DeleteTopicInBroker, { topic: this.name });
  }

  /** Sends one batch to the next queue. */
  async send(count) {
    const first = this.#sent++;
    const messages = Array.from({ length: count }, (_, at) => ({
      ...labelled(this.name, body),
      tags: 'paid',
      keys: `order-${first}-${at}`,
    }));
    const results = await this.producer.sendBatch(messages, { selector: (queues) => queues[first % queues.length] });
    if (results.some(({ sent }) => !sent)) throw new Error(`a send to ${this.name} failed`);
  }

  fill(count) {
    return times(this.queues, async () => {
      for (let left = count / this.queues; left > 0; left -= BATCH) await this.send(BATCH);
    });
  }

  async #ask(command, header, content) {
    const answer = await this.wire.ask(command, header, content);
    if (answer.code !== SUCCESS && answer.code !== POLLING_TIMEOUT) throw new Error(`${command.name}: ${answer.code} ${answer.remark}`);
    return answer;
  }

  /** @returns the handles of the messages, and the records */
  async pop(consumerGroup, more) {
    const usual = { queueId: -1, maxMsgNums: 32, invisibleTime: INVISIBLE_MS, pollTime: 0, bornTime: 0, initMode: 0 };
    const answer = await this.#ask(protocol.PopMessage, {
      consumerGroup,
      topic: this.name,
      expType: 'TAG',
      exp: 'paid',
      ...usual,
      ...more,
    });
    if (answer.code !== SUCCESS) return { handles: [], records: Buffer.alloc(0) };
    const { popTime, invisibleTime, reviveQid, ...lists } = protocol.decodeAnswer(protocol.PopMessage, answer.ext);
    const handles = protocol.decodePopLists(lists).flatMap(({ retryFlag, queueId, startOffset, queueOffsets }) => {
      const shared = { startOffset, popTime, invisibleTime, reviveQid, retryFlag, brokerName: 'broker-a', queueId };
      return queueOffsets.map((queueOffset) => ({ ...shared, queueOffset }));
    });
    return { handles, records: answer.body };
  }

  ackEach(consumerGroup, handles) {
    return times(handles.length, (at) => {
      const { retryFlag, queueId, queueOffset: offset } = handles[at];
      const topic = protocol.storedPopTopic(consumerGroup, this.name, retryFlag);
      return this.#ask(protocol.AckMessage, { consumerGroup, topic, queueId, offset, extraInfo: protocol.encodePopHandle(handles[at]) });
    });
  }

  /** @param handles of one queue */
  ackBatch(c, handles) {
    const [{ startOffset: so, popTime: pt, invisibleTime: it, reviveQid: rq, retryFlag, queueId: q }] = handles;
    const offsets = handles.map(({ queueOffset }) => queueOffset);
    const acks = [{ c, t: this.name, r: String(retryFlag), q, so, pt, it, rq, b: protocol.ackBits(so, offsets) }];
    return this.#ask(protocol.BatchAckMessage, {}, protocol.encodeBatchAckMessageRequestBody({ brokerName: 'broker-a', acks }));
  }

  /** Commits with the request, as a push consumer does. @returns the next offset */
  async pull(consumerGroup, queueId, queueOffset) {
    const usual = { maxMsgNums: 32, sysFlag: 5, suspendTimeoutMillis: 0, subVersion: 0, subscription: 'paid', expressionType: 'TAG' };
    const header = { consumerGroup, topic: this.name, queueId, queueOffset, commitOffset: queueOffset, ...usual };
    return Number((await this.#ask(protocol.PullMessage, header)).ext.get('nextBeginOffset'));
  }
}

/** @returns a function that reads the broker's CPU seconds, without Java's compiler and Apache's periodic copy of its timer wheel */
function cpuOf({ brokerPid }) {
  const unrelated = threadsNamed(brokerPid, /CompilerThre|TimerFlush/);
  return () => cpuSeconds([brokerPid]) - cpuSeconds(unrelated);
}

/** CPU seconds for each millisecond, as the median of three seconds. */
async function idleUseOf(rig) {
  const cpu = cpuOf(rig);
  const second = async () => {
    const before = cpu();
    await sleep(1000);
    return cpu() - before;
  };
  return [await second(), await second(), await second()].sort((a, b) => a - b)[1] / 1000;
}

/** @returns a function that measures `work`, which returns its number of messages. The CPU time leaves out the broker's idle use */
async function meterOf(rig, kept) {
  const { wire, hasCheckpoints } = rig;
  const cpu = cpuOf(rig);
  const logEnd = async () => Number(JSON.parse((await wire.ask(protocol.GetBrokerRuntimeInfo, {})).body).table.commitLogMaxOffset);
  /** Apache passes checkpoints and acknowledgements through its timer, and matches them after the invisible time. */
  const settle = async () => {
    await sleep(INVISIBLE_MS + 1000);
    for (let seen; seen !== (seen = await logEnd());) await sleep(1100);
  };
  if (hasCheckpoints) await settle();
  // The lowest of all rounds so far: Apache has bursts of background work that last for seconds.
  kept.idlePerMs = Math.min(kept.idlePerMs ?? Infinity, await idleUseOf(rig));
  return async (work) => {
    const [cpuBefore, logBefore, begunMs] = [cpu(), await logEnd(), performance.now()];
    const count = await work();
    const rate = (count / (performance.now() - begunMs)) * 1000;
    if (hasCheckpoints && (await logEnd()) > logBefore) await settle();
    const spent = cpu() - cpuBefore - kept.idlePerMs * (performance.now() - begunMs);
    return { micros: (spent / count) * 1e6, rate, bytes: ((await logEnd()) - logBefore) / count };
  };
}

/** Repeats `step`, which returns a number of messages, until the time is over. @returns their sum */
async function repeat(forMs, step) {
  let count = 0;
  for (const endMs = performance.now() + forMs; performance.now() < endMs;) count += await step();
  return count;
}

async function costs(rig, meter) {
  const topic = await Topic.create(rig, `bench-pop-${rig.round}`);
  await topic.fill(BACKLOG);
  const acking = [];
  const popping = (ack) => async (group, queueId, offset) => {
    const { handles } = await topic.pop(group, { queueId });
    // As in a push consumer, the next POP does not wait for the answers to the acknowledgements.
    await acking[queueId];
    if (handles.length > 0) acking[queueId] = topic[ack](group, handles);
    return offset + handles.length;
  };
  const ways = { single: popping('ackEach'), batch: popping('ackBatch'), pull: (...args) => topic.pull(...args) };
  let groups = 0;
  /** The next group reads the whole topic, with one consumer for each queue. */
  const drain = async (next) => {
    const group = groupName(groups++);
    await times(QUEUES, async (queueId) => {
      for (let offset = 0; offset < BACKLOG / QUEUES;) offset = await next(group, queueId, offset);
    });
    await Promise.all(acking);
    return BACKLOG;
  };
  const of = {};
  for (const [way, next] of Object.entries(ways)) of[way] = await meter(() => repeat(rig.measuredMs, () => drain(next)));
  await topic.delete();
  return [
    { title: 'CPU µs for a message, single acknowledgements', value: of.single.micros, digits: 1, most: 1 / 3 },
    { title: '… batch acknowledgements', value: of.batch.micros, digits: 1 },
    { title: '… pulled', value: of.pull.micros, digits: 1 },
    { title: 'Batch acknowledgements against pulls of the same broker', value: of.batch.micros / of.pull.micros, digits: 2, limit: 2 },
    { title: 'Messages/s, single acknowledgements', value: of.single.rate },
    { title: '… batch acknowledgements', value: of.batch.rate },
    { title: 'Log bytes for a message, single acknowledgements', value: of.single.bytes },
  ];
}

/** 1,000 messages a second fail once. Lateness is the time from the end of the invisible time to the second answer. */
async function lateness(rig) {
  const topic = await Topic.create(rig, `bench-pop-late-${rig.round}`);
  const count = rig.measuredMs;
  const [deadlines, lateMs] = [new Map(), []];
  const consume = async () => {
    while (lateMs.length < count) {
      const { handles, records } = await topic.pop('bench-pop-late', { invisibleTime: 1000, pollTime: 500 });
      const nowMs = Date.now();
      for (const { keys } of protocol.readRecords(records)) {
        if (deadlines.has(keys)) lateMs.push(nowMs - deadlines.get(keys));
        else deadlines.set(keys, handles[0].popTime + handles[0].invisibleTime);
      }
      const retries = handles.filter(({ retryFlag }) => retryFlag !== 0);
      await topic.ackEach('bench-pop-late', retries);
    }
  };
  await Promise.all([times(4, consume), times(count / 10, (at) => sleep(at * 10).then(() => topic.send(10)))]);
  await topic.delete();
  lateMs.sort((a, b) => a - b);
  return [
    { title: 'Redelivery late, p50, ms', value: lateMs[count / 2] },
    { title: 'Redelivery late, p99, ms', value: lateMs[count * 0.99], limit: 50 },
  ];
}

/**
 * Holds `held` POPs of one message each in `groups` groups. Each step sends as many messages as make 100 deliveries or more, and awaits them.
 * Apache leaves some requests asleep until the next message, so a step also ends when deliveries have ceased.
 */
async function crowd(rig, { groups, held, meter }) {
  const wire = await Wire.connect(rig.port);
  const topic = await Topic.create({ ...rig, wire }, `bench-pop-${groups}-${held}-${rig.round}`);
  const perStep = Math.max(FEW, groups);
  let [owed, delivered, onDelivery] = [0, 0, () => undefined];
  await times(groups, (at) => topic.pop(groupName(at)));
  const consuming = times(held, async (at) => {
    for (const group = groupName(at % groups); ;) {
      const { handles } = await topic.pop(group, { maxMsgNums: 1, pollTime: HOLD_MS });
      await topic.ackEach(group, handles);
      delivered += handles.length;
      onDelivery();
    }
  });
  const step = async () => {
    const before = delivered;
    owed += perStep;
    await times(perStep / groups, () => topic.send(1));
    let quiet;
    await new Promise((resolve) => {
      quiet = setTimeout(resolve, QUIET_MS);
      onDelivery = () => (delivered >= owed ? resolve() : quiet.refresh());
      onDelivery();
    });
    clearTimeout(quiet);
    return delivered - before;
  };
  const { micros } = await Promise.race([consuming, step().then(() => meter(() => repeat(rig.measuredMs, step)))]);
  wire.close();
  await new Topic(rig, topic.name).delete();
  return micros;
}

async function crowds(rig, meter) {
  const measures = [];
  for (const what of ['groups', 'held requests of one group']) {
    const cost = (size) => crowd(rig, { groups: what === 'groups' ? size : 1, held: size, meter });
    const [few, many] = [await cost(FEW), await cost(MANY)];
    measures.push(
      { title: `CPU µs for a delivery, 100 ${what}`, value: few, digits: 1 },
      { title: '… 1,000', value: many, digits: 1 },
      { title: '… 1,000 against 100', value: many / few, digits: 2, limit: 1.1 },
    );
  }
  return measures;
}

/** What the topics of a part share. */
export async function rigOf({ client, server }) {
  const instance = await client();
  const producer = instance.producer({ group: 'bench-pop', sendMsgTimeoutMs: 30_000 });
  await producer.start();
  const { brokerPort: port, pids } = server();
  const wire = await Wire.connect(port);
  const close = () => {
    wire.close();
    return instance.shutdown(2000);
  };
  return { port, brokerPid: pids[0], wire, producer, admin: instance.admin(), close };
}

/** In one request: Apache writes its whole table for each. */
async function createGroups({ wire }) {
  const usual = protocol.SubscriptionGroupConfig.decode('{}');
  const groupConfigList = Array.from({ length: MANY }, (_, at) => ({ ...usual, groupName: groupName(at) }));
  const { code, remark } = await wire.ask(
    protocol.UpdateAndCreateSubscriptiongroupList,
    {},
    protocol.encodeSubscriptionGroupList({ groupConfigList }),
  );
  if (code !== SUCCESS) throw new Error(`the groups were not created: ${code} ${remark}`);
}

async function warmUp(rig) {
  const unmeasured = (work) => work().then(() => ({}));
  await createGroups(rig);
  await costs(rig, unmeasured);
  await crowds(rig, unmeasured);
}

export async function run(load) {
  const { round, kept, quick, name } = load;
  const rig = { ...(await rigOf(load)), round, hasCheckpoints: name === 'apache', measuredMs: quick ? 500 : 2000 };
  if (kept.idlePerMs === undefined) await warmUp({ ...rig, round: 0 });
  const meter = await meterOf(rig, kept);
  const measures = [...(await costs(rig, meter)), ...(await crowds(rig, meter)), ...(await lateness(rig))];
  await rig.close();
  return measures;
}
