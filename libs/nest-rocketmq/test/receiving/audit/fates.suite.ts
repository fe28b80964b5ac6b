// The cases that depend on the broker, for ours and for Apache's. Its delay levels must be `1s 1s 1s 1h`.
import { eventually } from 'rocketmq-core/internal/testing';
import { type AuditReport, Reject, Retry, RocketMQDeadLetters, RocketMQTemplate } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { type Billing, expectLossesFound, idsOf, type ListenerOptions, missingIn, type Order } from './billing.js';

export const auditConf = { messageDelayLevel: '1s 1s 1s 1h', enablePropertyFilter: true };

export type OpenBilling = (options?: ListenerOptions) => Promise<Billing>;

const BALANCINGS = ['queue', 'message'] as const;

function failuresSuite(open: OpenBilling, loadBalancing: (typeof BALANCINGS)[number]): void {
  it('does not take running messages, retries and dead letters for missing', async () => {
    const billing = await open({ loadBalancing });
    const [calls, ended] = [new Set<string>(), signal()];
    const handler = async ({ id }: Order) => {
      calls.add(id);
      if (id === 'running') await ended.fired;
      return { dead: Reject('no card'), level: Retry({ delayLevel: 4 }), timer: Retry({ delayMs: 1_234_000 }) }[id];
    };
    await billing.deploy({ handler });
    await billing.skip(['skipped']);
    await billing.send(['charged', 'dead', 'level', 'timer']);
    await eventually(() => calls.size === 4);
    if (loadBalancing === 'queue') await billing.passed();
    await billing.send(['running']);
    await eventually(() => calls.size === 5);
    const report = await eventually(
      'the dead letter',
      () => billing.audit(),
      ({ dead, handled }) => dead + handled === 2,
    );
    ended.fire();
    expect(report).toMatchObject({ complete: true, checked: 6, handled: 1, dead: 1, missingCount: 1 });
    expect([missingIn(report), report.retrying + report.waiting]).toEqual([['skipped'], 3]);
    if (loadBalancing === 'queue') expect(report.retrying).toBe(2);
  });

  it('raises no false alarm while messages fail again and again', async () => {
    const billing = await open({ loadBalancing });
    await billing.deploy({
      handler: ({ id }, context) => {
        if (context.getAttempt() > 3) return void billing.charges.push(id);
        return Retry(context.getAttempt() === 2 ? { delayMs: 1500 } : { delayLevel: 1 });
      },
    });
    await billing.send(idsOf('flaky', 12));
    const [alarms, unfinished] = [[] as unknown[], new Set<number>()];
    const audit = async () => {
      const { missing, failures, handled, retrying, waiting } = await billing.audit();
      alarms.push(...missing, ...failures);
      unfinished.add(retrying + waiting);
      return handled;
    };
    await eventually('the last attempts', audit, (handled) => handled === 12, { pauseMs: 100 });
    expect([alarms, unfinished.has(12)]).toEqual([[], true]);
  });

  it('follows dead letters that are dismissed or resent, and finds a resent one that is then passed without effect', async () => {
    const billing = await open({ loadBalancing });
    const letters = billing.app.get(RocketMQDeadLetters);
    const named = (id: string) => ({ select: ({ keys }: { keys: readonly string[] }) => keys[0] === id });
    const audited = (what: string, counts: Record<string, number>) =>
      eventually(
        what,
        () => billing.audit(),
        (report) => Object.entries(counts).every(([name, count]) => Reflect.get(report, name) === count),
      );
    await billing.deploy({ handler: () => Reject('no card') });
    await billing.send(['dismissed', 'resent', 'swallowed']);
    await audited('the dead letters', { dead: 3 });
    await eventually(async () => (await letters.list({ groups: [billing.group] }))[0]?.messages === 3);
    const handler = ({ id }: Order) => (id === 'swallowed' ? Promise.reject(new RangeError('known')) : undefined);
    await billing.deploy({ handler, retry: { ackOn: [RangeError] } });
    await billing.registry.pause(billing.group);
    await letters.dismiss(billing.group, named('dismissed'));
    await letters.redrive(billing.group, { from: 'first', select: (letter) => !named('dismissed').select(letter) });
    expect((await audited('the copies', { dead: 1, handled: 0 })).missing).toEqual([]);
    await billing.registry.resume(billing.group);
    expect(missingIn(await audited('the resent letters', { handled: 1, dead: 1, missingCount: 1 }))).toEqual(['swallowed']);
  });

  it('finds a dead letter from before the period that is resent within it and passed without effect', async () => {
    const billing = await open({ loadBalancing });
    const letters = billing.app.get(RocketMQDeadLetters);
    const { clock } = billing.connection;
    await billing.deploy({ handler: () => Reject('no card') });
    await billing.send(['resent', 'swallowed']);
    await eventually(async () => (await letters.list({ groups: [billing.group] }))[0]?.messages === 2);
    const handler = ({ id }: Order) => (id === 'swallowed' ? Promise.reject(new RangeError('known')) : undefined);
    await billing.deploy({ handler, retry: { ackOn: [RangeError] } });
    const since = new Date(clock.now());
    await letters.redrive(billing.group, { from: 'pending' });
    const report = await eventually(
      'the copies',
      () => billing.audit({ since }),
      ({ handled, missingCount }) => handled + missingCount === 2,
    );
    expect([report.complete, report.checked, missingIn(report)]).toEqual([true, 2, ['swallowed']]);
    expect(await billing.audit()).toMatchObject({ checked: 2, handled: 1, missingCount: 1 });
  });

  it('finds a loss behind a message that waits for its retry', async () => {
    const billing = await open({ loadBalancing });
    const handler = ({ id }: Order) => (id.startsWith('failing') ? Retry({ delayLevel: 4 }) : Promise.reject(new RangeError('known')));
    await billing.deploy({ handler, retry: { ackOn: [RangeError] } });
    await billing.send([...idsOf('failing', 4), ...idsOf('swallowed', 4)]);
    const report = await eventually(
      'the losses',
      () => billing.audit(),
      ({ missingCount }) => missingCount >= 4,
    );
    expect([missingIn(report), report.waiting + report.retrying]).toEqual([idsOf('swallowed', 4), 4]);
  });

  it('counts a request that has failed separately', async () => {
    const billing = await open({ loadBalancing });
    await billing.deploy({ handler: ({ id }) => (id === 'unknown' ? new Error('no such order') : id) });
    const template = billing.app.get(RocketMQTemplate);
    await Promise.allSettled(['known', 'unknown'].map((id) => template.sendAndReceive(billing.topic, { id }, { timeoutMs: 30_000 })));
    const report = await eventually(
      'the requests',
      () => billing.audit(),
      ({ checked, waiting }) => checked === 2 && waiting === 0,
    );
    expect(report).toMatchObject({ complete: true, handled: 1, failedRequests: 1, missingCount: 0 });
    expect(await billing.problems()).toEqual([]);
  });

  it('follows dead letters that are resent to their topic, until they die again or are passed without effect', async () => {
    const billing = await open({ loadBalancing });
    const letters = billing.app.get(RocketMQDeadLetters);
    const untilLetters = (count: number) =>
      eventually(async () => (await letters.list({ groups: [billing.group] }))[0]?.messages === count);
    await billing.deploy({ handler: () => Reject('no card') });
    await billing.send(['dying', 'swallowed']);
    await untilLetters(2);
    const ended = signal();
    const handler = async ({ id }: Order) => {
      await ended.fired;
      return id === 'dying' ? Reject('still no card') : Promise.reject(new RangeError('known'));
    };
    await billing.deploy({ handler, retry: { ackOn: [RangeError] } });
    await letters.redrive(billing.group, { from: 'pending', to: 'topic' });
    const audited = (isDone: (report: AuditReport) => boolean) => eventually('the copies', () => billing.audit(), isDone);
    expect(await audited(({ checked }) => checked === 4)).toMatchObject({ complete: true, dead: 0, missing: [] });
    ended.fire();
    await untilLetters(3);
    const report = await audited(({ waiting, retrying }) => waiting + retrying === 0);
    expect([report.complete, report.dead, missingIn(report)]).toEqual([true, 2, ['swallowed', 'swallowed']]);
  });
}

export function fatesSuite(open: OpenBilling): void {
  it.each<[string, ListenerOptions]>([
    ['a concurrent listener', {}],
    ['an orderly listener', { orderly: true }],
    ['a batch listener', { batch: { size: 8 } }],
    ['per-message load balancing', { loadBalancing: 'message' }],
    ['custom keys without a transaction', { idempotent: { key: ({ id }: Order) => id, scope: 'a', revision: 2, transaction: false } }],
  ])('finds and repairs the three losses with %s', async (_, options) => expectLossesFound(await open(options)));

  it('checks only the messages that an SQL92 selector accepts', async () => {
    const billing = await (await open({ selector: { sql: `TAGS <> 'viewed'` } })).deploy();
    await billing.send(['viewed'], 'viewed');
    await billing.send(['charged']);
    // Apache's offsets include a message only some time after its send has returned.
    await eventually(() => billing.charges.length === 1);
    await billing.passed();
    await billing.skip(['skipped']);
    expect(await billing.audit()).toMatchObject({ complete: true, checked: 2, handled: 1, missing: [{ keys: ['skipped'] }] });
  });

  describe.each(BALANCINGS)('with loadBalancing: %s', (loadBalancing) => failuresSuite(open, loadBalancing));
}
