import type { PushConsumerOptions } from '../../src/client/index.js';
import type { Random } from '../../src/runtime/index.js';
import { pick } from '../simulation/faults.js';

export const TOPIC = 'orders';
export const GROUP = 'billing';
/** Default retries begin at the third level. The second is for `LONG_RETRY_MS`. */
export const DELAY_LEVELS = '1s 12s 3s 5s';
/** Well above the 5 s after which a consumer repeats a hand-back. */
const LONG_RETRY_MS = 12_000;
export const RETRIES_MAX = 4;
const TIMEOUT_MS = 21_000;

const modes = {
  unordered: {},
  'ordered by queue': { orderly: true },
  'ordered by key': { orderly: true, orderBy: 'key' },
  'sharing messages': { loadBalancing: 'message' },
  'sharing messages in order': { loadBalancing: 'message', orderly: true },
  broadcasting: { messageModel: 'BROADCASTING' },
  'broadcasting in order': { messageModel: 'BROADCASTING', orderly: true },
  'broadcasting by key': { messageModel: 'BROADCASTING', orderly: true, orderBy: 'key' },
} as const satisfies Record<string, Partial<PushConsumerOptions>>;
export type Mode = keyof typeof modes;
export const modeNames = Object.keys(modes) as Mode[];
const clustered = modeNames.filter((mode) => !mode.startsWith('broadcasting'));

const mainEvents = [
  'canary',
  'deployment',
  'rollback',
  'scaling',
  'crash',
  'three crashes under a backlog',
  'slow network',
  'broker restart',
  'broker kill',
  'added broker',
  'added queues',
  'backlog',
  'failing key',
  'poisonous message',
  'outage',
] as const;
const addedEvents = ['slow calls', 'restart during slow calls', 'reset'] as const;
export const eventNames = [...mainEvents, ...addedEvents, 'restart during failures', 'exchanged addresses'] as const;
export type EventName = (typeof eventNames)[number];

export const replacementNames = ['early promotion', 'copy of the store'] as const;
export type Replacement = (typeof replacementNames)[number];

export type Tag = 'paid' | 'refunded' | 'shipped' | 'ignored';

/** One version of the service. */
export interface Release {
  readonly name: 'old' | 'new';
  readonly mode: Mode;
  readonly tags: readonly Tag[];
  readonly options: Partial<PushConsumerOptions>;
}

/** What a seed decides before its run begins. */
export interface Plan {
  readonly old: Release;
  readonly next: Release;
  readonly isBroadcasting: boolean;
  /** The order that both releases promise. */
  readonly order: 'none' | 'queue' | 'key';
  readonly hasReplicas: boolean;
  readonly hasKeyedProducers: boolean;
  readonly hasRequests: boolean;
  /** Whether retention has deleted the first message of each queue before the group starts. */
  readonly hasExpiredStart: boolean;
  /** Whether the run ends with dead letters that are resent. */
  readonly hasResend: boolean;
  /** Which other store takes the place of the first broker at the end of the run. */
  readonly replacement: Replacement | undefined;
  /** At the start. */
  readonly brokerCount: number;
  /** The delay that the listener requests for each retry. By default it requests none. */
  readonly retryDelayMs: number | undefined;
  readonly memberCount: number;
  readonly queueCount: number;
  readonly batchSize: number;
  readonly callMs: number;
  readonly slowCallMs: number;
  /** Whether the listener returns, without its work, as soon as its signal fires. */
  readonly heedsSignal: boolean;
  readonly span: number;
  readonly rateLimit: PushConsumerOptions['rateLimit'];
  readonly events: readonly EventName[];
}

function orderOf(...both: Partial<PushConsumerOptions>[]): Plan['order'] {
  // subscriptions.md: "Messages keep their order only while all members use ordered listeners."
  // load-balancing.md: "To switch an ordered listener to `message`, stop all old processes first."
  if (both.some(({ orderly, loadBalancing }) => orderly !== true || loadBalancing !== both[0]?.loadBalancing)) return 'none';
  return both.some(({ orderBy }) => orderBy === 'key') ? 'key' : 'queue';
}

/** A few kinds for each run make their combinations more frequent than all kinds would. */
function eventsOf(random: Random, hasReplicas: boolean): EventName[] {
  const kinds: EventName[] = Array.from({ length: 4 }, () => pick(random, mainEvents));
  if (hasReplicas) kinds.push('broker kill');
  const events = Array.from({ length: 3 + random.below(6) }, () => pick(random, kinds));
  return random.below(3) > 0 ? ['canary', ...events] : events;
}

/** Another store knows nothing of the queue locks, and its messages overtake those that wait in the first one, so no order is promised. */
function replacementOf(seed: number, plan: Pick<Plan, 'old' | 'next' | 'hasReplicas' | 'isBroadcasting'>): Replacement | undefined {
  const isOrdered = [plan.old, plan.next].some(({ options }) => options.orderly === true);
  return plan.hasReplicas || plan.isBroadcasting || isOrdered ? undefined : replacementNames[seed % 2];
}

/** These choices come last, so that a seed which once found a fault keeps its modes and its main events. */
export function planOf(seed: number, random: Random): Plan {
  const plan = mainPlanOf(seed, random);
  const events = [...plan.events];
  for (const name of addedEvents) if (random.below(3) === 0) events.splice(random.below(events.length + 1), 0, name);
  const slowCallMs = pick(random, [14_000, 14_000, 45_000]);
  // The timeout is longer than any freeze of a process, so only slow calls reach it.
  const timeout = slowCallMs > TIMEOUT_MS && { consumeTimeoutMs: TIMEOUT_MS };
  const timed = (release: Release) => ({ ...release, options: { ...release.options, ...timeout } });
  const heedsSignal = random.below(2) === 0;
  const insert = (name: EventName) => events.splice(random.below(events.length + 1), 0, name);
  const retryDelayMs = random.below(5) === 0 ? LONG_RETRY_MS : undefined;
  if (retryDelayMs !== undefined) insert('restart during failures');
  const hasExchange = !plan.hasReplicas && random.below(5) === 0;
  if (hasExchange) insert('exchanged addresses');
  const hasResend = plan.order !== 'none' && !plan.isBroadcasting && random.below(3) === 0;
  const replacement = replacementOf(seed, plan);
  const later = { replacement, events, slowCallMs, heedsSignal, retryDelayMs, hasResend, brokerCount: hasExchange || hasResend ? 2 : 1 };
  return { ...plan, old: timed(plan.old), next: timed(plan.next), ...later };
}

function mainPlanOf(
  seed: number,
  random: Random,
): Omit<Plan, 'slowCallMs' | 'heedsSignal' | 'retryDelayMs' | 'hasResend' | 'brokerCount' | 'replacement'> {
  const mode = pick(random, random.below(2) === 0 ? clustered : modeNames);
  const isBroadcasting = !clustered.includes(mode);
  const nextMode = !isBroadcasting && random.below(4) === 0 ? pick(random, clustered) : mode;
  const batchSize = pick(random, [1, 1, 4, 20]);
  const scope = isBroadcasting ? 'process' : pick(random, ['process', 'group'] as const);
  const rateLimit = random.below(3) === 0 ? { messages: 40, perMs: 1000, scope } : undefined;
  const span = pick(random, [30, 2000]);
  const release = (name: Release['name'], own: Mode, taken: readonly Tag[]): Release => ({
    name,
    mode: own,
    tags: taken,
    options: { ...common, ...modes[own] },
  });
  const common = {
    consumeFromWhere: pick(random, ['CONSUME_FROM_LAST_OFFSET', 'CONSUME_FROM_FIRST_OFFSET'] as const),
    consumeMessageBatchMaxSize: batchSize,
    ...(batchSize > 1 && random.below(2) === 0 && { consumeMessageBatchWaitMs: 200 }),
    consumeConcurrentlyMaxSpan: span,
    ...(rateLimit && { rateLimit }),
  };
  const old = release('old', mode, pick<Tag[]>(random, [['paid'], ['paid', 'shipped']]));
  const next = release('new', nextMode, ['paid', 'refunded']);
  // A replica set takes several times as long to simulate as a single broker.
  const hasReplicas = seed % 5 === 0;
  const isOrdered = old.options.orderly === true || next.options.orderly === true;
  return {
    old,
    next,
    isBroadcasting,
    order: orderOf(old.options, next.options),
    hasReplicas,
    hasKeyedProducers: seed % 4 === 2,
    hasRequests: seed % 7 === 2,
    // Half of all seeds, none of which has a replica set.
    hasExpiredStart: [1, 3, 4, 7, 9].includes(seed % 10),
    memberCount: 1 + random.below(3),
    queueCount: 1 + random.below(4),
    batchSize,
    callMs: pick(random, isOrdered ? [0, 20, 200] : [0, 200, 2000, 2000]),
    span,
    rateLimit,
    events: eventsOf(random, hasReplicas),
  };
}

/** The least time that all retries of a message take, whichever release handles each of them. */
export function retriesMsOf({ old, next, retryDelayMs }: Plan): number {
  // ordering.md: "The pause before a retry starts at 1 s". redelivery.md: "The first retry uses level 3".
  const pauseMs = ({ options }: Release, at: number) =>
    retryDelayMs ?? (options.orderly === true ? 1000 * 2 ** at : at === 0 ? 3000 : 5000);
  return Array.from({ length: RETRIES_MAX }, (_, at) => Math.min(pauseMs(old, at), pauseMs(next, at))).reduce((sum, ms) => sum + ms);
}

/** Keyed producers need a further broker, which is worth its cost only if a broker goes away. */
export const runsKeyedProducers = ({ hasKeyedProducers, events }: Plan): boolean =>
  hasKeyedProducers && events.some((name) => name === 'broker restart' || name === 'broker kill');
