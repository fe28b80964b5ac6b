import { getEventListeners } from 'node:events';
import { FakeClock, SeededRandom } from '../../../testing/index.js';
import { OperationFailed } from '../../base/index.js';
import { type MessageQueue, ResponseCode } from '../../protocol/index.js';
import { silentLogger, sleep } from '../../runtime/index.js';
import { resolveProducerOptions, type ProducerOptions } from '../config/producer-options.js';
import { InvalidInput, type Refusal, type SendFailed } from '../errors.js';
import type { CallLimits, SendAnswer, SendHeader } from '../instance/calls.js';
import type { KeyQueues } from '../instance/key-queues.js';
import type { OutgoingMessage } from '../message-types.js';
import { checkMessage, singlePayload } from './outgoing.js';
import { Sender, type SenderParts, type Target } from './sender.js';

type Step = number | Refusal | OperationFailed | Promise<never> | { readonly afterMs: number };
interface Sent {
  readonly address: string;
  readonly header: SendHeader;
  readonly limits: CallLimits;
}

const queuesOf = (brokerName: string, count: number): MessageQueue[] =>
  Array.from({ length: count }, (_, queueId) => ({ topic: 'T', brokerName, queueId }));
const twoBrokers = [...queuesOf('a', 2), ...queuesOf('b', 2)];

const answerOf = (code: number): SendAnswer => ({
  code,
  remark: 'said the broker',
  header: { msgId: 'OFFSET-ID', queueId: 1, queueOffset: 7, MSG_REGION: 'r1' },
  ext: new Map(),
  body: undefined,
  version: 479,
});

function create(steps: Step[], options: Partial<ProducerOptions> = {}, queues = twoBrokers, more: Partial<SenderParts> = {}) {
  const clock = new FakeClock();
  const sent: Sent[] = [];
  const settings = resolveProducerOptions({ group: 'P', ...options });
  const send = (address: string, header: SendHeader, _body: Buffer, limits: CallLimits): Promise<SendAnswer> => {
    sent.push({ address, header, limits });
    const step = steps.shift() ?? 0;
    if (step instanceof Promise) return step;
    if (step instanceof OperationFailed) return Promise.reject(step);
    if (typeof step === 'object' && 'afterMs' in step) return sleep(clock, step.afterMs).then(() => answerOf(0));
    return Promise.resolve(typeof step === 'number' ? answerOf(step) : { ...answerOf(step.code), ...step });
  };
  const sender = new Sender({
    settings,
    brokerVersion: () => Promise.resolve(undefined),
    clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    failover: { suspect: () => undefined, handsOver: () => undefined, awaitsMaster: () => Promise.resolve(false) },
    table: { masterAddress: (name) => (name === 'gone' ? undefined : `${name}:1`), publishQueues: () => queues },
    routes: { publishQueues: () => Promise.resolve([]) },
    calls: { send, sendReply: send, sendOneway: () => Promise.resolve(), sendReplyOneway: () => Promise.resolve() },
    ...more,
  });
  const payloadOf = (message: Partial<OutgoingMessage>) =>
    singlePayload(checkMessage({ topic: 'T', body: 'x', ...message }, { maxMessageSize: 100, messageId: 'ID' }), settings);
  const payload = payloadOf({});
  const limits = { timeoutMs: settings.sendMsgTimeoutMs };
  const failure = (run: Promise<unknown>): Promise<SendFailed> =>
    run.then(
      () => Promise.reject(new Error('it did not fail')),
      (error: unknown) => error as SendFailed,
    );
  return { clock, sent, sender, payload, payloadOf, limits, failure };
}

const lost = (sent: boolean) => new OperationFailed('connection', 'lost', { sent });

const firstQueue: Target = ([queue]) => queue;
const times = (count: number, step: Step): Step[] => Array.from({ length: count }, () => step);

/** Moves the clock until the sends have ended. */
async function ended<T>(clock: FakeClock, sends: readonly Promise<T>[]) {
  let results: PromiseSettledResult<T>[] | undefined;
  void Promise.allSettled(sends).then((all) => (results = all));
  while (results === undefined) await clock.advance(5);
  return results;
}

/** As the ordinals of MQVersion. */
const [V4_9_7, V5_0_0] = [407, 413];
const withVersions = (versions: Record<string, number>) => ({ brokerVersion: (address: string) => Promise.resolve(versions[address]) });

describe('Sender', () => {
  it('with waitForBrokerMs, gives each attempt its time on a busy event loop, and twice as much after each unanswered one', async () => {
    const late = new OperationFailed('timeout', 'late', { sent: true });
    const { sender, payload, limits, clock, sent } = create([lost(false), late]);
    let nowMs = 0;
    clock.monotonic = () => (nowMs += 5000);
    expect(await sender.send(payload, 'any', { ...limits, waitForBrokerMs: 600_000 })).toMatchObject({ status: 'SEND_OK' });
    expect(sent.map((one) => one.limits.timeoutMs)).toEqual([3000, 3000, 6000]);
  });

  it.each<[string, Step, Partial<ProducerOptions>]>([
    ['a full disk', { code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'the disk that contains /store is full: 95.0 % used' }, {}],
    ['a missing permission', ResponseCode.NO_PERMISSION, {}],
    ['a lost response, if retries are off', lost(true), { retryTimesWhenSendFailed: 0 }],
  ])('with waitForBrokerMs, does not wait after %s', async (_, step, options) => {
    const { sender, payload, limits, failure } = create([step], options);
    expect(await failure(sender.send(payload, (queues) => queues[0], { ...limits, waitForBrokerMs: 600_000 }))).toMatchObject({
      attempts: 1,
    });
  });

  it('names the group of a retry topic as the producer group, by which Apache 4.9 and 5.3.3 judge the send', async () => {
    const { sender, payloadOf, limits, sent } = create([]);
    for (const topic of ['%RETRY%billing', 'T']) await sender.send(payloadOf({ topic }), 'any', limits);
    expect(sent.map(({ header }) => header.producerGroup)).toEqual(['billing', 'P']);
  });

  it.each<Partial<OutgoingMessage>>([{ delayMs: 90_000 }, { delaySec: 90 }, { deliverAt: 1_900_000_000_000 }])(
    'does not send %j to a broker without a timer, which would deliver it at once',
    async (delay) => {
      const { sender, payloadOf, limits, sent, failure } = create([], {}, queuesOf('a', 2), withVersions({ 'a:1': V4_9_7 }));
      expect(await failure(sender.send(payloadOf(delay), 'any', limits))).toMatchObject({
        reason: 'refused',
        outcome: 'failed',
        message: expect.stringMatching(/V4_.*no timer.*delayTimeLevel/) as string,
      });
      expect(await failure(sender.sendOneway(payloadOf(delay), 'any', limits))).toMatchObject({ reason: 'refused' });
      expect(sent).toEqual([]);
      await sender.send(payloadOf({ delayTimeLevel: 5 }), 'any', limits);
      expect(sent).toHaveLength(1);
    },
  );

  it('sends a message with a delay in milliseconds to the brokers that have a timer', async () => {
    const { sender, payloadOf, limits, sent } = create([], {}, twoBrokers, withVersions({ 'a:1': V4_9_7, 'b:1': V5_0_0 }));
    for (let i = 0; i < 4; i += 1) await sender.send(payloadOf({ delayMs: 90_000 }), 'any', limits);
    expect(sent.map(({ address }) => address)).toEqual(['b:1', 'b:1', 'b:1', 'b:1']);
  });

  it('gives what the broker said', async () => {
    const { sender, payload, limits, sent } = create([0]);
    const stored = await sender.send(payload, 'any', limits);
    expect(stored).toMatchObject({ status: 'SEND_OK', queueOffset: 7, msgId: 'OFFSET-ID', regionId: 'r1', queue: { queueId: 1 } });
    expect(sent[0]?.header).toMatchObject({ producerGroup: 'P', defaultTopic: 'TBW102', defaultTopicQueueNums: 4, batch: false });
  });

  it.each([
    [ResponseCode.FLUSH_DISK_TIMEOUT, 'FLUSH_DISK_TIMEOUT'],
    [ResponseCode.FLUSH_SLAVE_TIMEOUT, 'FLUSH_SLAVE_TIMEOUT'],
    [ResponseCode.SLAVE_NOT_AVAILABLE, 'SLAVE_NOT_AVAILABLE'],
  ])('takes code %d as stored', async (code, status) => {
    const { sender, payload, limits, sent } = create([code]);
    expect((await sender.send(payload, 'any', limits)).status).toBe(status);
    expect(sent).toHaveLength(1);
  });

  it('tries another broker after codes that allow it, with the same id', async () => {
    const { sender, payload, limits, sent } = create([ResponseCode.SYSTEM_BUSY, ResponseCode.SYSTEM_ERROR, 0]);
    expect((await sender.send(payload, 'any', limits)).status).toBe('SEND_OK');
    const [first, second, third] = sent.map(({ address }) => address);
    expect(second).not.toBe(first);
    expect(third).toBe(first);
    expect(new Set(sent.map(({ header }) => header.properties)).size).toBe(1);
  });

  it('stops at a code that no other broker helps against', async () => {
    const { sender, payload, limits, sent, failure } = create([ResponseCode.MESSAGE_ILLEGAL]);
    const error = await failure(sender.send(payload, 'any', limits));
    expect(error).toMatchObject({
      name: 'SendFailed',
      responseCode: 13,
      attempts: 1,
      outcome: 'failed',
      retrySafe: true,
      reason: 'refused',
    });
    expect(error.message).toContain('said the broker');
    expect(sent).toHaveLength(1);
  });

  it('gives up after three attempts', async () => {
    const { sender, payload, limits, failure } = create([lost(false), lost(false), lost(false)]);
    const error = await failure(sender.send(payload, 'any', limits));
    expect(error).toMatchObject({ attempts: 3, outcome: 'failed', reason: 'connection' });
  });

  it.each([
    ['lost', lost(true)],
    ['SYSTEM_ERROR', ResponseCode.SYSTEM_ERROR],
  ])('does not call the outcome failed when an attempt may have been stored: %s', async (_, first) => {
    const { sender, payload, limits, failure } = create([first, ResponseCode.MESSAGE_ILLEGAL]);
    const error = await failure(sender.send(payload, 'any', limits));
    expect(error).toMatchObject({ attempts: 2, outcome: 'unknown', retrySafe: false, responseCode: 13 });
  });

  it('shares the time of the send among the attempts', async () => {
    const { clock, sender, payload, limits, sent, failure } = create([]);
    let rejectFirst: (error: Error) => void = () => undefined;
    const steps = [new Promise<never>((_, reject) => (rejectFirst = reject))];
    const late = create([...steps, 0]);
    const result = late.sender.send(late.payload, 'any', late.limits);
    await late.clock.advance(2000);
    rejectFirst(lost(true));
    await result;
    expect(late.sent.map(({ limits: { timeoutMs } }) => timeoutMs)).toEqual([3000, 1000]);
    const expired = failure(sender.send(payload, 'any', { ...limits, timeoutMs: 0 }));
    expect(await expired).toMatchObject({ reason: 'timeout', attempts: 0, outcome: 'failed' });
    expect(sent).toEqual([]);
    expect(clock.timerCount).toBe(0);
  });

  it('limits one attempt while others are left', async () => {
    const { sender, payload, limits, sent } = create([lost(false), lost(false), 0], { sendMsgMaxTimeoutPerRequestMs: 500 });
    await sender.send(payload, 'any', limits);
    expect(sent.map(({ limits: { timeoutMs } }) => timeoutMs)).toEqual([500, 500, 3000]);
  });

  it('waits for room in a connection only when no attempt is left', async () => {
    const full = new OperationFailed('overload', 'full');
    const { sender, payload, limits, sent } = create([full, full, 0, 0]);
    await sender.send(payload, 'any', limits);
    await sender.send(payload, (queues) => queues[0], limits);
    expect(sent.map(({ limits: { failWhenFull } }) => failWhenFull)).toEqual([true, true, false, false]);
  });

  it('sends to a chosen queue once', async () => {
    const { sender, payload, limits, sent, failure } = create([ResponseCode.SYSTEM_BUSY]);
    const error = await failure(sender.send(payload, (queues) => queues[3], limits));
    expect(error).toMatchObject({ attempts: 1, brokerName: 'b', responseCode: 2 });
    expect(sent[0]?.header).toMatchObject({ queueId: 1, bname: 'b' });
  });

  it('hands on why a chosen queue is invalid', async () => {
    const { sender, payload, limits, failure } = create([]);
    const choose = () => {
      throw new InvalidInput('queue', 'no such queue');
    };
    expect(await failure(sender.send(payload, choose, limits))).toMatchObject({ name: 'InvalidInput', field: 'queue' });
  });

  it('fails at once without a route', async () => {
    const { sender, payload, limits, failure } = create([], {}, []);
    expect(await failure(sender.send(payload, 'any', limits))).toMatchObject({ reason: 'unavailable', attempts: 1, outcome: 'failed' });
  });

  it('goes on to another broker when the first has no master', async () => {
    const { sender, payload, limits, sent } = create([], {}, [...queuesOf('gone', 2), ...queuesOf('b', 2)]);
    for (let i = 0; i < 4; i += 1) expect((await sender.send(payload, 'any', limits)).status).toBe('SEND_OK');
    expect(new Set(sent.map(({ address }) => address))).toEqual(new Set(['b:1']));
  });

  it('says that a send may be repeated when no broker of the topic has a master', async () => {
    const { sender, payload, limits, failure } = create([], {}, queuesOf('gone', 2));
    const away = { reason: 'unavailable', outcome: 'failed', retriable: true, brokerName: 'gone' };
    expect(await failure(sender.send(payload, 'any', limits))).toMatchObject({ ...away, attempts: 3 });
    expect(await failure(sender.send(payload, (queues) => queues[0], limits))).toMatchObject({ ...away, attempts: 1 });
  });

  it('stops when the caller aborts', async () => {
    const { sender, payload, limits, sent, failure } = create([new OperationFailed('aborted', 'aborted', { sent: true })]);
    expect(await failure(sender.send(payload, 'any', limits))).toMatchObject({ reason: 'aborted', outcome: 'unknown' });
    expect(sent).toHaveLength(1);
  });

  it('asks another broker when one did not store as wanted, when asked to, and is content with the first in the end', async () => {
    const { sender, payload, limits, sent } = create([ResponseCode.FLUSH_DISK_TIMEOUT, lost(false), lost(false)], {
      retryAnotherBrokerWhenNotStoreOK: true,
    });
    expect((await sender.send(payload, 'any', limits)).status).toBe('FLUSH_DISK_TIMEOUT');
    expect(sent).toHaveLength(3);
  });

  it('calls an answer without an offset unknown', async () => {
    const { sender, payload, limits, failure } = create([
      Promise.resolve({ ...answerOf(0), header: { msgId: 'X' } }) as unknown as Promise<never>,
    ]);
    expect(await failure(sender.send(payload, (queues) => queues[0], limits))).toMatchObject({ outcome: 'unknown', reason: 'refused' });
  });

  it('leaves a failing broker out for a while when latency counts', async () => {
    const { clock, sender, payload, limits, sent } = create([], { sendLatencyFaultEnable: true });
    const brokersOf = async (count: number) => {
      sent.length = 0;
      for (let i = 0; i < count; i += 1) await sender.send(payload, 'any', limits);
      return new Set(sent.map(({ address }) => address));
    };
    expect(await brokersOf(4)).toEqual(new Set(['a:1', 'b:1']));
    const slow = create([lost(false)], { sendLatencyFaultEnable: true });
    await slow.sender.send(slow.payload, 'any', slow.limits);
    const failed = slow.sent[0]?.address;
    slow.sent.length = 0;
    for (let i = 0; i < 8; i += 1) await slow.sender.send(slow.payload, 'any', slow.limits);
    expect(slow.sent.map(({ address }) => address)).not.toContain(failed);
    await slow.clock.advance(10_000);
    for (let i = 0; i < 8; i += 1) await slow.sender.send(slow.payload, 'any', slow.limits);
    expect(slow.sent.map(({ address }) => address)).toContain(failed);
    expect(clock.timerCount).toBe(0);
  });

  it('hands a oneway message to the socket and tells when it cannot', async () => {
    const { sender, payload, limits, failure } = create([]);
    await sender.sendOneway(payload, 'any', limits);
    const without = create([], {}, []);
    expect(await failure(without.sender.sendOneway(without.payload, 'any', without.limits))).toMatchObject({
      reason: 'unavailable',
      outcome: 'failed',
    });
  });
});

describe('a throttled send', () => {
  const quota = { code: ResponseCode.FLOW_CONTROL, remark: 'messages flow control' };
  const load = { code: ResponseCode.SYSTEM_BUSY, remark: '[TIMEOUT_CLEAN_QUEUE]broker busy, start flow control for a while' };

  it.each<[string, Step, Target]>([
    ['a quota', quota, 'any'],
    ['a quota, with a chosen queue', quota, firstQueue],
    ['load', load, 'any'],
    ['load, with a chosen queue', load, firstQueue],
  ])('backs off and succeeds after %s, and keeps its attempts for other failures', async (_, step, target) => {
    const { sender, payload, limits, sent, clock } = create(times(5, step));
    const startedMs = clock.monotonic();
    expect(await ended(clock, [sender.send(payload, target, limits)])).toMatchObject([{ status: 'fulfilled' }]);
    expect(sent).toHaveLength(6);
    expect(clock.monotonic() - startedMs).toBeGreaterThanOrEqual(25 + 50 + 100);
  });

  it('fails within its timeout with the refusal, so that it is safe to repeat', async () => {
    const { sender, payload, limits, sent, clock } = create(times(100, quota));
    const startedMs = clock.monotonic();
    const [result] = await ended(clock, [sender.send(payload, 'any', limits)]);
    expect(result).toMatchObject({ reason: { responseCode: 215, outcome: 'failed', attempts: sent.length } });
    expect(clock.monotonic() - startedMs).toBeLessThan(limits.timeoutMs);
    expect(sent.length).toBeLessThan(13);
    expect(sent.at(-1)?.limits.timeoutMs).toBeGreaterThan(290);
  });

  it.each<[Partial<ProducerOptions>, Refusal]>([
    [{ retryTimesWhenSendFailed: 0 }, quota],
    [{ retryResponseCodes: [1] }, load],
  ])('is not repeated with %j', async (options, refusal) => {
    const { sender, payload, limits, failure } = create([refusal], options);
    expect(await failure(sender.send(payload, 'any', limits))).toMatchObject({ responseCode: refusal.code, attempts: 1 });
  });

  it('ends its pause when the caller aborts', async () => {
    const { sender, payload, limits, failure, clock } = create([quota]);
    const caller = new AbortController();
    const failed = failure(sender.send(payload, 'any', { ...limits, signal: caller.signal }));
    await clock.advance(1);
    caller.abort();
    expect(await failed).toMatchObject({ reason: 'aborted', outcome: 'failed', attempts: 1 });
  });

  it('stays ahead of later sends with its sharding key, and does not hold other keys back', async () => {
    const { sender, payload, limits, sent, clock } = create([quota, quota, 0, quota]);
    const send = (flag: number, shardingKey: string) => sender.send({ ...payload, flag, shardingKey }, firstQueue, limits);
    const first = [send(1, 'a'), send(2, 'a')];
    await clock.advance(1);
    const results = await ended(clock, [...first, send(3, 'a'), send(9, 'b')]);
    expect(results.map(({ status }) => status)).toEqual(Array(4).fill('fulfilled'));
    expect(sent.map(({ header }) => header.flag)).toEqual([1, 2, 9, 1, 1, 2, 3]);
  });

  it('fails instead of being stored behind a later send with its sharding key', async () => {
    const { sender, payload, limits, sent, clock } = create([quota]);
    const sends = [1, 2].map((flag) => sender.send({ ...payload, flag, shardingKey: 'a' }, firstQueue, limits));
    expect(await ended(clock, sends)).toMatchObject([{ reason: { responseCode: 215, outcome: 'failed' } }, { status: 'fulfilled' }]);
    expect(sent).toHaveLength(2);
  });
});

describe('the sends of a key after an outage', () => {
  const ROUND_TRIP_MS = 10;

  /** Begins a send in every period, of which those of the first second meet the outage. @returns the state three seconds later */
  async function stream(periodMs: number, keepsOrder: boolean) {
    const steps = times(100, lost(false));
    const { sender, payload, limits, sent, clock } = create(steps, {}, twoBrokers, { keepsOrder: () => keepsOrder });
    const stored: number[] = [];
    let [begun, sentInOutage, overlapMax] = [0, 0, 0];
    for (let elapsedMs = 0; elapsedMs < 4000; elapsedMs += 1) {
      if (elapsedMs === 1000) {
        steps.length = 0;
        steps.push(...times(4000, { afterMs: ROUND_TRIP_MS }));
        sentInOutage = sent.length;
      }
      if (elapsedMs % periodMs === 0) {
        const flag = begun++;
        void sender
          .send({ ...payload, flag, shardingKey: 'k' }, firstQueue, { ...limits, waitForBrokerMs: 60_000 })
          .then(() => stored.push(flag));
      }
      await clock.advance(1);
      if (elapsedMs >= 1000 && stored.length < 1000 / periodMs)
        overlapMax = Math.max(overlapMax, sent.length - sentInOutage - stored.length);
    }
    const written = sent.slice(sentInOutage).map(({ header }) => header.flag);
    expect(written).toEqual(written.map((_, at) => at));
    return { open: begun - stored.length, overlapMax };
  }

  it.each([
    ['keeps their order', true],
    ['keeps no order among concurrent sends', false],
  ])('catch up with a caller that is faster than the round trip, at a broker that %s', async (_, keepsOrder) => {
    expect((await stream(2, keepsOrder)).open).toBeLessThanOrEqual(ROUND_TRIP_MS / 2);
  });

  it('leave together if the broker keeps their order', async () => {
    expect((await stream(50, true)).overlapMax).toBeGreaterThan(1);
  });

  it('leave one by one if the broker would reorder them, and the caller is slow enough for that', async () => {
    expect(await stream(25, false)).toEqual({ open: 0, overlapMax: 1 });
  });

  it('keep their order when the broker goes away again while they catch up', async () => {
    let attempts = 0;
    const stored: unknown[] = [];
    let isAwayUntilMs = 0;
    const { sender, payload, limits, clock } = create([], {}, twoBrokers, {
      keepsOrder: () => true,
      calls: {
        send: async (_: string, { flag }: SendHeader) => {
          await sleep(clock, ROUND_TRIP_MS);
          if (attempts++ === 0) throw lost(false);
          if (stored.length === 20) isAwayUntilMs ||= clock.monotonic() + 500;
          if (clock.monotonic() < isAwayUntilMs) throw lost(true);
          stored.push(flag);
          return answerOf(0);
        },
      } as unknown as SenderParts['calls'],
    });
    const send = (flag: number) => sender.send({ ...payload, flag, shardingKey: 'k' }, firstQueue, { ...limits, waitForBrokerMs: 60_000 });
    const flags = Array.from({ length: 100 }, (_, at) => at);
    const first = send(0);
    await clock.advance(ROUND_TRIP_MS + 1);
    await ended(clock, [first, ...flags.slice(1).map(send)]);
    expect(stored).toEqual(flags);
  });

  it('share one listener on their signal, and leave none behind', async () => {
    const { sender, payload, limits, clock } = create(times(1000, lost(false)));
    const caller = new AbortController();
    const waiting = { ...limits, waitForBrokerMs: 60_000, signal: caller.signal };
    const sends = ['k', undefined].flatMap((shardingKey) =>
      times(50, 0).map(() => sender.send({ ...payload, shardingKey }, firstQueue, waiting)),
    );
    await clock.advance(1);
    expect(getEventListeners(caller.signal, 'abort')).toHaveLength(1);
    caller.abort();
    expect(await ended(clock, sends)).toMatchObject(sends.map(() => ({ reason: { reason: 'aborted' } })));
    expect([getEventListeners(caller.signal, 'abort'), clock.timerCount]).toEqual([[], 0]);
  });

  it('do not wait for a full disk', async () => {
    const full = { code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'the disk that contains /store is full: 95.0 % used' };
    const keyQueues = { of: () => undefined } as unknown as KeyQueues;
    const { sender, payload, limits, clock } = create([full], {}, twoBrokers, { keyQueues });
    const sent = sender.send({ ...payload, shardingKey: 'k' }, firstQueue, { ...limits, waitForBrokerMs: 60_000 });
    expect(await ended(clock, [sent])).toMatchObject([{ reason: { attempts: 1, responseCode: full.code } }]);
  });
});

describe('a reply whose requester the broker does not know', () => {
  const unknown = { code: ResponseCode.SYSTEM_ERROR, remark: 'push reply message fail, channel of <asker> not found.' };

  function replier(steps: Step[]) {
    const heartbeats = { lastOutageMs: -Infinity };
    const { sender, payload, limits, clock } = create(steps, {}, twoBrokers, { heartbeats });
    const reply = async (timeoutMs: number) => {
      const startedMs = clock.monotonic();
      const [result] = await ended(clock, [
        sender.send({ ...payload, reply: true }, 'any', { ...limits, requester: { clientId: 'asker', timeoutMs } }),
      ]);
      return [result?.status, Math.round((clock.monotonic() - startedMs) / 1000)];
    };
    return { heartbeats, clock, reply };
  }

  it('waits two seconds for a requester that has left without an outage, and later replies to it do not wait', async () => {
    const { reply } = replier(times(1000, unknown));
    expect([await reply(30_000), await reply(30_000)]).toEqual([
      ['rejected', 2],
      ['rejected', 0],
    ]);
  });

  it.each([
    ['the timeout of the request', 20_000, 20],
    ['the time in which every client registers again', 600_000, 35],
  ])('waits after an outage for %s', async (_, timeoutMs, seconds) => {
    const { reply, heartbeats, clock } = replier(times(1000, unknown));
    heartbeats.lastOutageMs = clock.monotonic();
    expect(await reply(timeoutMs)).toEqual(['rejected', seconds]);
  });

  it('outlasts a long outage, and then the return of the requester', async () => {
    const [status] = await replier([...times(300, lost(false)), ...times(60, unknown)]).reply(600_000);
    expect(status).toBe('fulfilled');
  });
});
