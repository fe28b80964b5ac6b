import { getEventListeners } from 'node:events';
import { answerOf, create, ended, firstQueue, lost, queuesOf, type Step, times, twoBrokers } from '../../../test/client/scripted-sender.js';
import { OperationFailed } from '../../base/index.js';
import { ACCEPTS_CHECKS, ResponseCode } from '../../protocol/index.js';
import { sleep } from '../../runtime/index.js';
import type { ProducerOptions } from '../config/producer-options.js';
import type { Refusal } from '../errors.js';
import type { SendHeader } from '../instance/calls.js';
import type { KeyQueues } from '../instance/key-queues.js';
import { OutageTable } from '../instance/outage-table.js';
import { createReply, requesterOf } from './reply-properties.js';
import type { SenderParts, Target } from './sender.js';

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

  it('reach a new master only after those that its predecessor has left unanswered', async () => {
    const cutOff = Promise.withResolvers<never>();
    let master = 'old:1';
    const table = { masterAddress: () => master, publishQueues: () => twoBrokers };
    const { sender, payload, limits, sent, clock } = create([cutOff.promise, cutOff.promise], {}, twoBrokers, { table });
    const send = (flag: number) => sender.send({ ...payload, flag, shardingKey: 'k' }, firstQueue, { ...limits, waitForBrokerMs: 60_000 });
    const sends = [send(1), send(2)];
    master = 'new:1';
    sends.push(send(3));
    await clock.advance(250);
    cutOff.reject(lost(true));
    await ended(clock, sends);
    expect(sent.filter(({ address }) => address === master).map(({ header }) => header.flag)).toEqual([1, 2, 3]);
  });

  it('all continue with the return of the broker, also if the send that was probing it has given up', async () => {
    const { sender, payload, limits, clock } = create(times(4, lost(false)));
    const caller = new AbortController();
    const send = (shardingKey: string, signal?: AbortSignal) =>
      sender.send({ ...payload, shardingKey }, firstQueue, { ...limits, waitForBrokerMs: 60_000, signal });
    const sends = [send('a', caller.signal), send('b'), send('c'), send('d')];
    await clock.advance(1);
    const startedMs = clock.monotonic();
    caller.abort();
    expect((await ended(clock, sends)).map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled', 'fulfilled']);
    expect(clock.monotonic() - startedMs).toBeLessThan(250);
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

  function replier(steps: Step[], queues = twoBrokers) {
    const outages = new OutageTable({ monotonic: (): number => clock.monotonic() });
    const { sender, payload, limits, clock, sent } = create(steps, {}, queues, { heartbeats: { outages } });
    const reply = async (timeoutMs: number, isForeign = false) => {
      const request = { CLUSTER: 'C', CORRELATION_ID: 'one', REPLY_TO_CLIENT: 'asker', TTL: String(timeoutMs) };
      const properties = new Map(Object.entries({ ...request, ...(!isForeign && { [ACCEPTS_CHECKS]: 'one' }) }));
      const requester = requesterOf(createReply({ properties }, 'x'));
      const startedMs = clock.monotonic();
      const [result] = await ended(clock, [sender.send({ ...payload, reply: true }, 'any', { ...limits, requester })]);
      return [result?.status, Math.floor((clock.monotonic() - startedMs) / 1000)];
    };
    const outage = async (brokerName: string, seconds: number) => {
      for (let second = 0; second < seconds; second += 1) await clock.advance(1000).then(() => outages.note(brokerName));
    };
    return { outage, clock, reply, sent };
  }

  it('waits two seconds for a requester that has left without an outage, and later replies to it do not wait', async () => {
    const { reply } = replier(times(1000, unknown));
    expect([await reply(30_000), await reply(30_000)]).toEqual([
      ['rejected', 2],
      ['rejected', 0],
    ]);
  });

  it.each([
    ['the next retry of a client of this library', 15, { timeoutMs: 600_000, isForeign: false }, 3],
    ['its slower retry if the outage was long', 70, { timeoutMs: 600_000, isForeign: false }, 12],
    ['the next heartbeat of another client', 15, { timeoutMs: 600_000, isForeign: true }, 35],
    ['at most the timeout of the request', 15, { timeoutMs: 20_000, isForeign: true }, 20],
  ])('waits after an outage for %s', async (_, outageSeconds, { timeoutMs, isForeign }, seconds) => {
    const { reply, outage } = replier(times(1000, unknown));
    await outage('a', outageSeconds);
    expect(await reply(timeoutMs, isForeign)).toEqual(['rejected', seconds]);
  });

  it('does not take two short outages for a long one', async () => {
    const { reply, outage, clock } = replier(times(1000, unknown));
    await outage('a', 5);
    await clock.advance(60_000);
    await outage('a', 5);
    expect(await reply(600_000)).toEqual(['rejected', 3]);
  });

  it('does not wait longer because of the outage of another broker', async () => {
    const { reply, outage } = replier(times(1000, unknown), queuesOf('a', 2));
    await outage('b', 70);
    expect(await reply(600_000, true)).toEqual(['rejected', 2]);
  });

  it('does not wait longer while its attempts at another broker fail', async () => {
    const { reply } = replier(times(500, unknown).flatMap((step) => [step, lost(false)]));
    expect(await reply(600_000, true)).toEqual(['rejected', 2]);
  });

  it('outlasts a long outage, and then the return of the requester', async () => {
    const [status] = await replier([...times(300, lost(false)), ...times(40, unknown)]).reply(600_000);
    expect(status).toBe('fulfilled');
  });

  it('does not prolong its attempts for a silent requester', async () => {
    const silent = new OperationFailed('timeout', 'no response', { sent: true });
    const { reply, sent } = replier(times(1000, silent));
    await reply(30_000);
    expect(Math.max(...sent.flatMap(({ limits }) => [limits.timeoutMs, limits.aliveTimeoutMs ?? 0]))).toBe(3000);
  });
});
