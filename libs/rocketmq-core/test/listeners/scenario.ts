import { type Logger, silentLogger } from '../../src/runtime/index.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { pick } from '../simulation/faults.js';
import { ageTopic, TOPIC_AGE_MS } from './aged-topic.js';
import { createQueues, events, type Stage } from './events.js';
import { Fleet } from './fleet.js';
import { KeyedProducers } from './keyed-producers.js';
import { describeEntry, type Entry } from './entry.js';
import { idOf } from './listener.js';
import { type EventName, GROUP, type Plan, planOf, retriesMsOf, runsKeyedProducers, TOPIC } from './plan.js';
import { replacements } from './replacements.js';
import { ReplicaSet, SingleBroker, startNameServer, timestampOf, type World } from './servers.js';
import { keys, Shop } from './shop.js';

export interface RunResult {
  readonly violation: string | undefined;
  readonly plan: Plan;
  /** Equal for two runs that took the same course. */
  readonly fingerprint: string;
}

const GAPS_MS = [100, 2000, 8000, 25_000];
const SEND_PAUSE_MAX_MS = 1000;
const CHECK_PERIOD_MS = 1000;
/** The longest wait that the manual names, 60 s for the locks and the messages of a dead member, and one poll of the routes. */
const RECOVERY_MS = 90_000;
/** Far below the pauses between all attempts of an ordered message. */
const OTHER_KEYS_MS = 8000;
const EVENTS_MAX_MS = 600_000;
/** The manual allows 8 crashes for each poisonous message. A restart of its broker begins the count again. */
const CRASHES_MAX = 8;
const CONCURRENCY = 20;
const [RESENT_KEYS, RESENT_STEPS] = [3, 4];

/** The life of one group under one seed: overlapping events under load, and then the checks. */
export class Scenario {
  private readonly scheduler = new Scheduler();
  private readonly random: SeededRandom;
  private readonly stage: Stage;
  private violation: string | undefined;
  private isSending = true;

  /** @param trace gets the events, the calls and the logs of all processes */
  constructor(
    seed: number,
    private readonly trace?: (line: string) => void,
  ) {
    const random = (this.random = new SeededRandom(seed));
    const plan = planOf(seed, random);
    const world: World = {
      network: new MemoryNetwork(this.scheduler, random),
      loggerOf: (name) => this.loggerOf(name),
      note: (line) => trace?.(`${String(Math.floor(this.scheduler.nowMs)).padStart(6)} ${line}`),
      fail: (reason) => void (this.violation ??= `${reason} (found at ${Math.floor(this.scheduler.nowMs)} ms)`),
    };
    world.note(JSON.stringify(plan));
    const fleet = new Fleet(plan, world);
    const pause = (ms: number) => new Promise<void>((resolve) => this.scheduler.after(ms, resolve));
    const when = async (holds: () => boolean) => {
      while (!holds()) await pause(100);
    };
    this.stage = {
      plan,
      world,
      fleet,
      shop: new Shop(world, (sent) => fleet.expect(sent)),
      brokers: [],
      queueCounts: new Map(),
      pause,
      when,
    };
  }

  async run(): Promise<RunResult> {
    const { plan, fleet } = this.stage;
    for (const phase of ['start', 'disturb', 'drain', 'failOneKey', 'check', 'resend', 'replaceStore'] as const)
      if (this.violation === undefined) await this[phase]();
    fleet.stop();
    const fingerprint = `${this.scheduler.eventCount} ${fleet.ledgers.map(({ callCount }) => callCount).join()}`;
    return { violation: this.violation, plan, fingerprint };
  }

  private async start(): Promise<void> {
    const { stage, scheduler } = this;
    const { plan, world, fleet, shop, brokers } = stage;
    await scheduler.until(startNameServer(world));
    const agoMs = plan.hasExpiredStart ? TOPIC_AGE_MS : 0;
    const single = (at: number) => new SingleBroker(`broker-${at}`, `10.0.4.${at + 1}`, world, agoMs);
    const broker = plan.hasReplicas ? new ReplicaSet(world) : single(0);
    brokers.push(broker, ...(plan.brokerCount > 1 ? [single(1)] : []));
    await scheduler.until(shop.start());
    for (const one of brokers) await scheduler.until(createQueues(stage, one, plan.queueCount));
    if (plan.hasExpiredStart) await scheduler.until(ageTopic(stage));
    if (fleet.requests !== undefined) await scheduler.until(fleet.requests.start(broker.name));
    for (let count = 0; count < plan.memberCount; count += 1) fleet.add(plan.old);
    if (plan.hasExpiredStart) {
      // The first member to have started is owed everything from this instant on.
      await scheduler.advance(RECOVERY_MS, () => fleet.members.some(({ state }) => state === 'joined'));
      for (const key of keys.slice(0, 4)) void shop.send({ key, tag: 'paid', nature: 'good' });
    }
    await scheduler.until(stage.when(() => fleet.isSteady));
    await this.advance(1000);
    void this.sendSteadily();
    void fleet.requests?.askWhile(() => this.isSending);
  }

  private async sendSteadily(): Promise<void> {
    while (this.isSending) {
      void this.stage.shop.sendSteps();
      await this.stage.pause(this.random.below(SEND_PAUSE_MAX_MS));
    }
  }

  private async disturb(): Promise<void> {
    const { stage, random } = this;
    const { plan, world, brokers } = stage;
    const keyed = runsKeyedProducers(plan) ? new KeyedProducers(stage) : undefined;
    if (keyed !== undefined) await this.scheduler.until(keyed.start());
    let openCount = 0;
    for (const name of plan.events) {
      await this.advance(random.below(pick(random, GAPS_MS)));
      world.note(`EVENT ${name}`);
      openCount += 1;
      void Promise.resolve(events[name](stage)).then(() => (openCount -= 1));
    }
    await this.advance(random.below(pick(random, GAPS_MS)));
    for (let leftMs = EVENTS_MAX_MS; openCount > 0 || !brokers.every(({ isReady }) => isReady); leftMs -= CHECK_PERIOD_MS) {
      if (leftMs <= 0) return world.fail('the events do not end');
      await this.advance(CHECK_PERIOD_MS);
    }
    await this.advance(5000);
    if (keyed !== undefined) await this.scheduler.until(keyed.finish());
    this.isSending = false;
    await this.advance(CHECK_PERIOD_MS);
  }

  /** An upper estimate of the time that the listeners of one member need for these messages. */
  private workMs(pending: readonly Entry[]): number {
    const { old, next, callMs, slowCallMs, batchSize, rateLimit, span, retryDelayMs } = this.stage.plan;
    const retriesMs = retriesMsOf(this.stage.plan);
    const isOrdered = [old, next].some(({ options }) => options.orderly === true);
    const releases = this.stage.fleet.members.map(({ release }) => release);
    const eachMs = ({ sent: { tag, nature } }: Entry) => {
      // An unordered queue forwards only four messages at a time.
      const isForwarded = releases.some(({ tags }) => !tags.includes(tag));
      const parallel = isOrdered ? 1 : isForwarded ? 2 : Math.min(CONCURRENCY, span / 4);
      const pausesMs = {
        good: 0,
        slow: slowCallMs,
        flaky: 2 * (retryDelayMs ?? 1500),
        failing: retriesMs,
        poisonous: retriesMs,
        rejected: 0,
      }[nature];
      return (1.5 * callMs + (batchSize > 1 ? 200 : 0) + 20) / parallel + (rateLimit === undefined ? 0 : 100) + pausesMs;
    };
    return pending.reduce((sum, entry) => sum + eachMs(entry), 0);
  }

  /** Waits until each message has its fate. Each crash of a search for a poisonous message allows a further recovery. */
  private async drain(): Promise<void> {
    const { fleet, plan, world } = this.stage;
    const pending = () => fleet.ledgers.flatMap((ledger) => ledger.pending);
    await this.readDeadLetters();
    const [startMs, allowedMs] = [this.scheduler.nowMs, RECOVERY_MS + this.workMs(pending())];
    const countOf = (event: EventName) => plan.events.filter((name) => name === event).length;
    const crashesMax = fleet.crashCount + CRASHES_MAX * countOf('poisonous message') * (1 + countOf('reset'));
    while (this.violation === undefined && !(await this.isDrained(pending()))) {
      if (fleet.crashCount > crashesMax) world.fail(`the crashes do not end after ${fleet.crashCount} of them`);
      if (this.scheduler.nowMs > Math.max(startMs, fleet.lastCrashMs) + allowedMs) {
        const what = `the backlog is not drained within ${Math.round(allowedMs)} ms`;
        fleet.ledgers.find((ledger) => ledger.pending.length > 0)?.failAsPending(what);
        world.fail(`${what}: the lag remains`);
      }
      await this.advance(CHECK_PERIOD_MS);
      if (pending().some(({ sent }) => sent.nature !== 'good')) await this.readDeadLetters();
    }
  }

  private async isDrained(pending: readonly Entry[]): Promise<boolean> {
    const { fleet, plan, shop } = this.stage;
    if (pending.length > 0 || !fleet.isSteady || !fleet.ledgers.every(({ order }) => order.isIdle)) return false;
    if (plan.isBroadcasting) return (await this.scheduler.until(fleet.ownLags())).every((lag) => lag === 0);
    return (await this.scheduler.until(shop.client.admin().groups.lag(GROUP, TOPIC))) === 0;
  }

  /** With order by key, a failing key holds up no other key, whichever members get their messages. */
  private async failOneKey(): Promise<void> {
    const { plan, fleet, shop } = this.stage;
    const [ledger] = fleet.ledgers;
    if (plan.isBroadcasting || ledger === undefined || [plan.old, plan.next].some(({ mode }) => mode !== 'ordered by key')) return;
    const sendToEach = async (chosen: readonly string[]) => {
      for (const key of chosen) await this.scheduler.until(shop.send({ key, tag: 'paid', nature: 'good' }));
    };
    // All queues have an owner once these are consumed.
    await sendToEach(keys);
    await this.drain();
    const [key = '', ...others] = keys;
    await this.scheduler.until(shop.send({ key, tag: 'paid', nature: 'failing' }));
    for (const tag of ['refunded', 'shipped'] as const) await this.scheduler.until(shop.send({ key, tag, nature: 'good' }));
    await sendToEach(others);
    await this.advance(OTHER_KEYS_MS);
    const held = ledger.pending.filter(({ sent }) => sent.key !== key);
    if (held.length > 0) ledger.failAsPending('a failing key holds up other keys', held);
    await this.drain();
  }

  private async check(): Promise<void> {
    const { fleet } = this.stage;
    await this.readDeadLetters();
    for (const ledger of fleet.ledgers) ledger.check(fleet.disturbancesMs);
  }

  /** dead-letters.md: "The resent messages of a key therefore keep their order". */
  private async resend(): Promise<void> {
    const { plan, fleet, shop, world } = this.stage;
    const [ledger] = fleet.ledgers;
    if (!plan.hasResend || ledger === undefined) return;
    const lanes = keys.slice(0, RESENT_KEYS).map((key) => ({ key, entries: [] as Entry[] }));
    for (let step = 0; step < RESENT_STEPS; step += 1)
      for (const { key, entries } of lanes) {
        await this.scheduler.until(shop.send({ key, tag: 'paid', nature: 'rejected' }));
        entries.push(ledger.entry(shop.lastId));
      }
    await this.drain();
    const all = lanes.flatMap(({ entries }) => entries).filter(({ givenUpMs }) => givenUpMs < Infinity);
    const redrive = shop.client.deadLetters().redrive(GROUP, { to: 'topic', select: ({ reason }) => reason === 'rejected' });
    const { error } = await this.scheduler.until(redrive);
    const missing = () => all.filter(({ successesMs }) => successesMs.length === 0);
    if (!(await this.scheduler.advance(RECOVERY_MS, () => missing().length === 0)))
      ledger.failAsPending(`the resend does not arrive (${error?.message ?? 'no error'})`, missing());
    for (const { entries } of lanes) {
      const resent = entries.filter((entry) => all.includes(entry));
      const early = resent.find(({ lastEnd }, at) => lastEnd < (resent[at - 1]?.lastEnd ?? 0));
      if (early !== undefined) world.fail(`${describeEntry(early)} overtakes an earlier message of its key after a resend`);
    }
  }

  /** It comes last, because messages may repeat. None may be lost. */
  private async replaceStore(): Promise<void> {
    const { plan, world } = this.stage;
    if (plan.replacement === undefined) return;
    world.note(`REPLACEMENT by ${plan.replacement}`);
    let isDone = false;
    void replacements[plan.replacement](this.stage).then(() => (isDone = true));
    if (!(await this.scheduler.advance(EVENTS_MAX_MS, () => isDone))) return world.fail(`the ${plan.replacement} does not end`);
    await this.drain();
  }

  private async readDeadLetters(): Promise<void> {
    const { plan, fleet, shop } = this.stage;
    if (plan.isBroadcasting) return;
    const startedAt = timestampOf(this.stage.world, 0);
    const { letters } = await this.scheduler.until(shop.client.deadLetters().peek(GROUP, { limit: 1024 }));
    for (const { message, reason } of letters) fleet.ledgers[0]?.giveUp(idOf(message.body), message.storeTimestamp - startedAt, reason);
  }

  private async advance(ms: number): Promise<void> {
    await this.scheduler.advance(ms, () => this.violation !== undefined);
  }

  private loggerOf(name: string): Logger {
    if (this.trace === undefined) return silentLogger;
    return { log: (level, message, fields) => this.stage.world.note(`${name} ${level} ${message} ${JSON.stringify(fields ?? {})}`) };
  }
}
