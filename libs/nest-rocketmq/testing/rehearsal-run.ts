import { currentDelivery, type RocketMQConnection, type RocketMQContext } from '../src/index.js';

type Injector = NonNullable<RocketMQConnection['faultInjector']>;
type Listener = Parameters<Injector['deliver']>[0];
type Messages = Parameters<Injector['deliver']>[1];
type Call = Parameters<Injector['deliver']>[2];
type Results = Awaited<ReturnType<Call>>;

/** What production may do to one delivery. */
export type RehearsalFault = Failure | 'redelivered' | 'concurrent' | 'interleaved' | 'overtaken';

const FAILURES = ['fails-before-send', 'fails-after-send', 'fails-at-end'] as const;

type Failure = (typeof FAILURES)[number];

export const isFailure = (fault: RehearsalFault | undefined): fault is Failure => FAILURES.some((failure) => failure === fault);

/** The first call of a listener with its messages. */
export interface Delivery {
  /** Such as `Billing.charge#1`. It names the corresponding delivery in every run. */
  readonly name: string;
  readonly listener: Listener;
  readonly messages: Messages;
  readonly call: Call;
  /** Why the last attempt has not succeeded. */
  problem: string | undefined;
  hasSent: boolean;
  /** Whether it ran in a transaction of the stand-in database, which cannot undo what the listener has changed. */
  keepsWrites: boolean;
}

interface Attempt {
  readonly delivery: Delivery;
  failure: Failure | undefined;
}

/** A failed delivery is repeated this often. The broker's later retries lie beyond the end of a run. */
const RETRIES_MAX = 5;

const needsRetry = (result: Results[number]) => typeof result === 'object' && 'retry' in result;
const isSuccess = (results: Results) => results.every((result) => result === undefined);
const problemOf = (results: Results) =>
  results.flatMap((result) =>
    result === undefined ? [] : [(typeof result === 'object' && result.reason) || 'the listener requested a retry'],
  )[0];

/** Whether the listener gets the messages of the two deliveries in order. */
export function areOrdered(a: Delivery, b: Delivery): boolean {
  const [[first], [second]] = [a.messages, b.messages];
  const isSameQueue = first.topic === second.topic && first.queue.queueId === second.queue.queueId;
  return a.listener.id === b.listener.id && a.listener.orderly && isSameQueue;
}

/** How often a failed call is repeated. */
export function retriesOf({ listener: { broadcasting, maxReconsumeTimes = -1 }, messages: [{ reconsumeTimes }] }: Delivery): number {
  if (broadcasting === true) return 0;
  return maxReconsumeTimes < 0 ? RETRIES_MAX : Math.min(RETRIES_MAX, maxReconsumeTimes - reconsumeTimes);
}

function takeFailure(attempt: Attempt | undefined, failure: Failure): Error | undefined {
  if (attempt?.failure !== failure) return undefined;
  attempt.failure = undefined;
  return new Error('this failure was injected by the rehearsal');
}

/** Records the deliveries of one run, and injects at most one fault. It repeats calls itself, so that no run has to wait for the broker's delays. */
export class RehearsalRun implements Injector {
  readonly deliveries: Delivery[] = [];
  /** The delivery that has met the fault. */
  hit: Delivery | undefined;
  /** Grows with everything that happens. */
  activity = 0;
  running = 0;
  private readonly attempts = new WeakMap<object, Attempt>();
  private readonly counts = new Map<string, number>();
  private readonly held = { overtaken: [] as (() => void)[], retries: [] as (() => void)[] };
  /** The delivery that waits for the next one of its listener. */
  private waiting: Delivery | undefined;
  private isOver = false;

  constructor(private readonly plan?: { readonly delivery: string; readonly fault: RehearsalFault }) {}

  get isHolding(): boolean {
    return this.held.overtaken.length + this.held.retries.length > 0;
  }

  get awaitsNextMessage(): boolean {
    return this.waiting !== undefined;
  }

  async deliver(listener: Listener, messages: Messages, call: Call): Promise<Results> {
    const count = (this.counts.get(listener.name) ?? 0) + 1;
    const delivery = {
      name: `${listener.name}#${count}`,
      listener,
      messages,
      call,
      problem: undefined as string | undefined,
      hasSent: false,
      keepsWrites: false,
    };
    const fault = this.plan?.delivery === delivery.name ? this.plan.fault : undefined;
    this.counts.set(listener.name, count);
    this.deliveries.push(delivery);
    this.activity += 1;
    if (fault !== undefined && fault !== 'interleaved') this.hit = delivery;
    await this.interleave(delivery, fault);
    const results = await this.retried(delivery, await this.firstAttempt(delivery, fault));
    delivery.problem = problemOf(results);
    return results;
  }

  afterMethod(context: RocketMQContext): void {
    const attempt = this.attempts.get(context.getMessage());
    if (attempt !== undefined) attempt.delivery.keepsWrites = context.callState.transaction?.keepsWrites === true;
    const error = takeFailure(attempt, 'fails-at-end');
    if (error !== undefined) throw error;
  }

  beforeSend(): Error | undefined {
    return takeFailure(this.currentAttempt, 'fails-before-send');
  }

  afterSend(): void {
    const attempt = this.currentAttempt;
    this.activity += 1;
    if (attempt !== undefined) attempt.delivery.hasSent = true;
    const error = takeFailure(attempt, 'fails-after-send');
    if (error !== undefined) throw error;
  }

  /** Lets the next held calls go on. The overtaken message comes first, because the failed ones may be waiting for its effect. */
  releaseNext(): void {
    const { overtaken, retries } = this.held;
    this.waiting = undefined;
    this.activity += 1;
    for (const release of (overtaken.length > 0 ? overtaken : retries).splice(0)) release();
  }

  /** A consumer whose offset was lost also repeats the later messages of an ordered queue. @returns whether this run redelivers a message */
  async redeliver(): Promise<boolean> {
    const { hit, deliveries } = this;
    if (hit === undefined || this.plan?.fault !== 'redelivered') return false;
    const repeated = deliveries.slice(deliveries.indexOf(hit)).filter((later) => later === hit || areOrdered(hit, later));
    for (const delivery of repeated) await this.retried(delivery, await this.attempt(delivery, delivery.messages, 0));
    return true;
  }

  end(): void {
    this.isOver = true;
    while (this.isHolding) this.releaseNext();
  }

  private get currentAttempt(): Attempt | undefined {
    const context = currentDelivery();
    return context && this.attempts.get(context.getMessage());
  }

  /** Holds the delivery with that fault until the next one of its listener arrives, and lets both calls begin together. */
  private async interleave(delivery: Delivery, fault: RehearsalFault | undefined): Promise<void> {
    if (this.waiting?.listener.id === delivery.listener.id) {
      this.hit = this.waiting;
      this.releaseNext();
    } else if (fault === 'interleaved') {
      this.waiting = delivery;
      await this.hold('overtaken');
    }
  }

  private async firstAttempt(delivery: Delivery, fault: RehearsalFault | undefined): Promise<Results> {
    const run = (failure?: Failure) => this.attempt(delivery, delivery.messages, 0, failure);
    if (isFailure(fault)) return run(fault);
    if (fault === 'overtaken') await this.hold('overtaken');
    if (fault !== 'concurrent') return run();
    // Only the consumer that still owns the queue reports its result, and it may be either one.
    const [one, other] = await Promise.all([run(), run()]);
    return isSuccess(one) ? other : one;
  }

  private async retried(delivery: Delivery, first: Results): Promise<Results> {
    const results = [...first];
    for (let retry = 1; retry <= retriesOf(delivery) && !this.isOver; retry += 1) {
      const failed = results.flatMap((result, at) => (needsRetry(result) ? [at] : []));
      const [head, ...rest] = delivery.messages.filter((_, at) => failed.includes(at));
      if (head === undefined) break;
      await this.hold('retries');
      const again = await this.attempt(delivery, [head, ...rest], retry);
      failed.forEach((at, index) => (results[at] = again[index]));
    }
    return results;
  }

  private async attempt(delivery: Delivery, messages: Messages, retry: number, failure?: Failure): Promise<Results> {
    const attempt = { delivery, failure };
    const copyOf = (message: Messages[0]) => {
      const copy = Object.create(message, { reconsumeTimes: { value: message.reconsumeTimes + retry } }) as Messages[0];
      this.attempts.set(copy, attempt);
      return copy;
    };
    this.running += 1;
    try {
      return await delivery.call([copyOf(messages[0]), ...messages.slice(1).map(copyOf)]);
    } finally {
      this.running -= 1;
      this.activity += 1;
    }
  }

  private hold(reason: keyof RehearsalRun['held']): Promise<void> {
    return this.isOver ? Promise.resolve() : new Promise((release) => this.held[reason].push(release));
  }
}
