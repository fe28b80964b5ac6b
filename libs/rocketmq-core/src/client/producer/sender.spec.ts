import { answerOf, create, lost, queuesOf, type Step, twoBrokers } from '../../../test/client/scripted-sender.js';
import { OperationFailed } from '../../base/index.js';
import { ACCEPTS_CHECKS, parseProperties, printProperties, RESENT_REQUEST, ResponseCode } from '../../protocol/index.js';
import type { ProducerOptions } from '../config/producer-options.js';
import { InvalidInput } from '../errors.js';
import type { OutgoingMessage } from '../message-types.js';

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

  it('marks a request as resent once an attempt may have stored it', async () => {
    const { sender, payload, limits, sent } = create([lost(false), lost(true), 0]);
    await sender.send({ ...payload, properties: printProperties(new Map([[ACCEPTS_CHECKS, 'one']])) }, 'any', limits);
    expect(sent.map(({ header }) => parseProperties(header.properties ?? '').has(RESENT_REQUEST))).toEqual([false, false, true]);
  });

  it('does not send a request again once it has been answered', async () => {
    const { sender, payload, limits, sent, failure } = create([lost(true), 0]);
    await failure(sender.send(payload, 'any', { ...limits, hasEnded: () => sent.length > 0 }));
    expect(sent).toHaveLength(1);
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
