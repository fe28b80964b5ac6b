// The key of a message is stored only if the message is consumed, and a message fails only in a call of its own or by an outcome that clearly
// refers to it. A message that merely shared a failed call goes back to the consumer, which delivers it again without counting an attempt.
import { young } from 'rocketmq-core/internal/base';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { attemptOf } from 'rocketmq-core/internal/client';
import { errorText, HandlerTimeoutError } from '../../common/errors.js';
import type { BatchWork, KeyState } from '../idempotency/batch-store.js';
import type { IdempotencyEntry } from '../idempotency/idempotency-store.js';
import type { IdempotentCall } from '../idempotency/idempotent-call.js';
import { KeyedCall, NotHandled } from '../idempotency/keyed-call.js';
import type { EndpointCall } from '../../listener/listener-endpoint.js';
import { Ack, isOutcome, Retry, type Outcome } from '../../listener/outcome.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { batchOutcomes, resultOf, type CallResult } from '../pipeline/call-result.js';
import { type CallSignal, signalOf } from './call-signal.js';
import type { DeliveryResult } from './delivery-result.js';

/** What the endpoint provides for one delivery. */
export interface BatchParts {
  readonly idempotent: IdempotentCall;
  readonly call: EndpointCall;
  readonly orderly: boolean;
  createCallSignal(): CallSignal | undefined;
  createContext(messages: readonly ReceivedMessage[], callSignal?: CallSignal): RocketMQContext;
  /** @returns the payload or its promise */
  decode(message: ReceivedMessage): unknown;
  /** Calls the handler and awaits its end. */
  invoke(payloads: readonly unknown[], context: RocketMQContext): Promise<unknown>;
  /** Decides and logs what becomes of the messages of the context. */
  decide(context: RocketMQContext, result: CallResult): readonly DeliveryResult[];
  warn(text: string, error: string): void;
}

interface Item {
  readonly message: ReceivedMessage;
  payload: unknown;
  repeats: number;
  /** Tells the rate limit that the work has begun. */
  readonly count: (() => void) | undefined;
  entry?: IdempotencyEntry | undefined;
  /** The key or the payload could not be determined. */
  inputFailure?: { readonly error: unknown };
  isAlone: boolean;
  result?: DeliveryResult | undefined;
}

/** One call of the handler. */
interface HandlerCall {
  readonly items: readonly Item[];
  readonly context: RocketMQContext;
  readonly keyed: KeyedCall;
}

/** One use of the store. */
interface Claim {
  readonly items: readonly Item[];
  readonly callSignal: CallSignal | undefined;
  /** Set when the store has reported the state of all keys. */
  hasAllStates?: boolean;
  call?: HandlerCall;
}

/** The result of a duplicate. */
const CONSUMED: DeliveryResult = { outcome: Ack, end: 'returned', fate: 'consumed' };
const PUT_BACK: DeliveryResult = { outcome: Retry(), end: 'returned Retry', fate: 'retry' };
const SPLIT = 'a batch failed, so its messages are being retried one at a time';

/** Makes the store release the keys of a call that has not begun. */
class Declined extends Error {}

/** Rolls back a call after it has ended. An error from the send itself could end the process, if the handler does not await it. */
class CauseUnknown extends Error {}

function hasCopy(byKey: ReadonlyMap<string, IdempotencyEntry>, entry: IdempotencyEntry | undefined): boolean {
  const other = entry && byKey.get(entry.key);
  return other !== undefined && other.fingerprint === entry?.fingerprint && other.alias === entry?.alias;
}

/** One delivery to an idempotent batch listener. It usually is one call, and several when messages have to be kept apart. */
export class IdempotentBatch {
  private readonly items: readonly Item[];
  /** The keys that this delivery has stored, or found stored. */
  private readonly stored = new Map<string, IdempotencyEntry>();

  constructor(
    private readonly parts: BatchParts,
    messages: readonly ReceivedMessage[],
    payloads: readonly unknown[],
  ) {
    this.items = messages.map((message, at) => this.itemOf(message, payloads[at]));
  }

  /** Never rejects. @returns the result of each message */
  async run(): Promise<readonly DeliveryResult[]> {
    for (let part = this.nextPart(); part.length > 0 && !this.mustStop(); part = this.nextPart()) await this.runPart(part);
    return this.items.map((item) => {
      item.count?.();
      if (item.result === CONSUMED) this.parts.idempotent.reportSkipped(this.contextOf([item]), item.entry);
      return item.result ?? this.putBack(item, false);
    });
  }

  private itemOf(message: ReceivedMessage, payload: unknown): Item {
    const { idempotent, call } = this.parts;
    const hasFailedBefore = attemptOf(message) > 1 || call.isSuspect?.(message) === true;
    const item: Item = young({ message, payload, repeats: 0, count: call.postpone?.(), isAlone: hasFailedBefore });
    try {
      item.entry = idempotent.entryOf(payload, this.parts.createContext([message]));
    } catch (error) {
      item.inputFailure = { error };
    }
    item.isAlone ||= item.inputFailure !== undefined || item.entry?.alias !== undefined;
    return item;
  }

  /** Returns the next messages that can share a call, in their order. A copy of one of them waits for its result. */
  private nextPart(): Item[] {
    const { items, stored } = this;
    for (const item of items) if (hasCopy(stored, item.entry)) item.result ??= CONSUMED;
    const waiting = items.filter(({ result }) => result === undefined);
    return waiting[0]?.isAlone === true || !this.parts.idempotent.sharesCalls ? waiting.slice(0, 1) : this.sharedPart(waiting);
  }

  private sharedPart(waiting: readonly Item[]): Item[] {
    const taken = new Map<string, IdempotencyEntry>();
    const part: Item[] = young([]);
    for (const item of waiting) {
      const { entry, isAlone } = item;
      if (hasCopy(taken, entry)) continue;
      if (isAlone || (entry !== undefined && taken.has(entry.key))) break;
      if (entry !== undefined) taken.set(entry.key, entry);
      part.push(item);
    }
    return part;
  }

  private mustStop(): boolean {
    const { call, orderly } = this.parts;
    const blocks = ({ result }: Item) => result !== undefined && (result.isPaused === true || (orderly && result.outcome.kind !== 'ack'));
    return this.items.some(blocks) || signalOf(call).aborted;
  }

  private async runPart(items: readonly Item[]): Promise<void> {
    const { inputFailure } = items[0] as Item;
    if (inputFailure !== undefined) return this.fail(items, this.contextOf(items), inputFailure.error);
    const claim: Claim = young({ items, callSignal: this.parts.createCallSignal() });
    const invoke = () => this.invoke(claim.call as HandlerCall);
    try {
      const once = (task: () => Promise<unknown>) => this.runInStore(claim, task);
      const skipped = await (claim.callSignal?.run(invoke, this.parts.orderly, once) ?? once(invoke));
      if (claim.call !== undefined) return this.afterSuccess(claim.call);
      if (isOutcome(skipped)) return this.afterSkip(items[0] as Item, skipped);
      if (claim.hasAllStates !== true) for (const item of items) item.isAlone = true;
    } catch (error) {
      if (!(error instanceof Declined)) await this.afterError(claim, error);
    }
  }

  private afterSkip(item: Item, outcome: Outcome): void {
    if (outcome.kind === 'ack') item.result = CONSUMED;
    else this.decide([item], this.contextOf([item]), { kind: 'returned', value: outcome, verdict: outcome });
  }

  private async afterError({ items, call }: Claim, error: unknown): Promise<void> {
    const repeats = items.reduce((most, item) => Math.max(most, item.repeats), 0);
    const [context, storeError] = call === undefined ? [this.contextOf(items), error] : [call.context, undefined];
    if (error instanceof CauseUnknown || this.parts.idempotent.mayRepeat(context, storeError, repeats))
      for (const item of items) await this.renew(item);
    else if (call === undefined) this.afterStoreFailure(items, error);
    else this.afterFailure(call, error);
  }

  /** The item stays without a result, so it is part of the next call. The handler may have changed its payload. */
  private async renew(item: Item): Promise<void> {
    item.repeats += 1;
    try {
      item.payload = await this.parts.decode(item.message);
    } catch (error) {
      item.inputFailure = { error };
      item.isAlone = true;
    }
  }

  /** @returns the outcome for a single message that the handler has not got */
  private async runInStore(claim: Claim, task: () => Promise<unknown>): Promise<unknown> {
    const { idempotent } = this.parts;
    const { items, callSignal } = claim;
    const work: BatchWork = async (stateOf, transaction) => {
      claim.hasAllStates = true;
      const fresh = this.sort(items, ({ entry }) => (entry === undefined ? 'claimed' : stateOf(entry)));
      if (fresh.length === 0) return [];
      const context = this.contextOf(fresh, callSignal);
      claim.call = young({ items: fresh, context, keyed: new KeyedCall(context, task) });
      const entries = new Map(fresh.map(({ message, entry }) => [message, entry]));
      idempotent.begin(context, (message) => entries.get(message));
      await claim.call.keyed.work(transaction);
      if (context.callState.sentIds?.lacksCause === true) {
        idempotent.noteSendWithoutCause();
        throw new CauseUnknown('the batch has sent a message without naming its cause');
      }
      return this.releasedAfter(claim.call);
    };
    const entries = items.flatMap(({ entry }) => entry ?? []);
    try {
      return await (items.length === 1 ? idempotent.claimOne(entries[0], work) : idempotent.claimBatch(entries, work));
    } catch (error) {
      await claim.call?.keyed.settled();
      throw error;
    }
  }

  /** Settles the known messages, and leaves the unsettled ones for calls of their own. @returns the messages for the handler @throws Declined */
  private sort(items: readonly Item[], stateOf: (item: Item) => KeyState): Item[] {
    const states = items.map(stateOf);
    for (const [at, item] of items.entries()) {
      if (states[at] === 'done') this.markStored(item);
      if (states[at] === 'unsettled') item.isAlone = true;
    }
    const firstUnsettled = states.indexOf('unsettled');
    if (this.parts.orderly && firstUnsettled !== -1 && states.includes('claimed', firstUnsettled)) throw new Declined();
    return items.filter((_, at) => states[at] === 'claimed');
  }

  private invoke({ items, context }: HandlerCall): Promise<unknown> {
    for (const { count } of items) count?.();
    const payloads = items.map(({ payload }) => payload);
    context.callState.payloads = [...payloads];
    return this.parts.invoke(payloads, context);
  }

  /** @returns the keys of the messages that the handler has not consumed @throws NotHandled when no key may be stored */
  private releasedAfter({ items, context, keyed }: HandlerCall): IdempotencyEntry[] {
    if (items.length > 1 && keyed.result.kind === 'recovered') throw new NotHandled(keyed.result.value);
    const outcomes = batchOutcomes(keyed.result.verdict, items.length);
    const failed = items.filter((_, at) => outcomes[at]?.kind !== 'ack');
    // The handler may have written for the failed messages too, and only a rollback of everything undoes that.
    if (failed.length === items.length || (failed.length > 0 && context.callState.transaction !== undefined))
      throw new NotHandled(keyed.result.value);
    return failed.flatMap(({ entry }) => entry ?? []);
  }

  private afterSuccess({ items, context, keyed }: HandlerCall): void {
    this.decide(items, context, keyed.result);
    for (const item of items) if (item.result?.outcome.kind === 'ack') this.markStored(item);
  }

  private markStored(item: Item): void {
    item.result ??= CONSUMED;
    if (item.entry !== undefined) this.stored.set(item.entry.key, item.entry);
  }

  private afterStoreFailure(given: readonly Item[], error: unknown): void {
    const items = given.filter(({ result }) => result === undefined);
    if (items.length === 0) return;
    const context = this.contextOf(items);
    this.parts.idempotent.noteOutage(context, error);
    if (given.length === 1 || context.callState.storeOutage !== undefined) return this.fail(items, context, error);
    // The store may have refused one of the keys.
    for (const item of items) item.isAlone = true;
  }

  private afterFailure(call: HandlerCall, error: unknown): void {
    const { items, context, keyed } = call;
    const result = error instanceof NotHandled ? keyed.result : resultOf(context.callState, { error });
    // Without a transaction, the late call keeps its keys until it ends, so the messages cannot be handled again at once.
    const holdsKeys = error instanceof HandlerTimeoutError && context.callState.transaction === undefined && !this.parts.orderly;
    if (items.length === 1 || holdsKeys) return this.decide(items, context, result);
    if (result.kind === 'returned') return this.afterOutcomes(call);
    if (!signalOf(this.parts.call).aborted) this.parts.warn(SPLIT, errorText(result.error));
    for (const item of items) item.result = { ...this.putBack(item, true), end: 'threw', error: result.error };
  }

  /** The handler has refused some messages or all, and no key is stored. */
  private afterOutcomes({ items, context, keyed }: HandlerCall): void {
    const { verdict } = keyed.result;
    if (isOutcome(verdict) || context.callState.transaction === undefined) return this.decide(items, this.contextOf(items), keyed.result);
    // A refusal in an array may hit a healthy message: after one failed statement, PostgreSQL fails all later ones, and the handler may have sorted
    // the payloads. Nothing has been committed, so each refused message gets a call of its own. In an ordered queue, all of them do.
    const outcomes = batchOutcomes(verdict, items.length);
    for (const [at, item] of items.entries()) item.result = this.putBack(item, this.parts.orderly || outcomes[at]?.kind !== 'ack');
  }

  private decide(items: readonly Item[], context: RocketMQContext, result: CallResult): void {
    const results = this.parts.decide(context, result);
    for (const [at, item] of items.entries()) item.result = results[at];
  }

  private fail(items: readonly Item[], context: RocketMQContext, error: unknown): void {
    this.decide(items, context, resultOf(context.callState, { error }));
  }

  private putBack({ message }: Item, isSuspect: boolean): DeliveryResult {
    this.parts.call.putBack?.(message, isSuspect);
    return PUT_BACK;
  }

  private contextOf(items: readonly Item[], callSignal?: CallSignal): RocketMQContext {
    const messages = items.map(({ message }) => message);
    return this.parts.createContext(messages, callSignal);
  }
}
