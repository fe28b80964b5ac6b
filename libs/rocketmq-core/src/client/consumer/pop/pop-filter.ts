import { type MessageQueue, PropertyName } from '../../../protocol/index.js';
import { sleep, within, type Clock } from '../../../runtime/index.js';
import { propertyIn } from '../../received-message.js';
import type { Lease, LeaseCalls } from './lease-calls.js';
import { matches, type Subscription } from '../subscription-table.js';
import type { BrokerPeers } from '../members/broker-peers.js';
import { routeOf } from '../members/message-route.js';

interface PopFilterParts {
  readonly settings: { readonly orderly: boolean };
  readonly leaseCalls: Pick<LeaseCalls, 'ack' | 'release'>;
  readonly clock: Clock;
}

export interface PopChoice {
  readonly filter: Subscription;
  readonly countMax: number;
  readonly waitMs: number;
}

/** A held POP cannot be recalled, and at Apache it skips the messages of a member that joins meanwhile. */
const FILTERED_HOLD_MS = 1000;
/** Lets the other members take the messages that this one leaves to them. */
const YIELD_MS = 100;

/** For a member that has just joined: resolves when the others no longer have a POP at Apache that would skip its messages. */
export async function outlastHeldPops(brokers: readonly BrokerPeers[], { clock }: Pick<PopFilterParts, 'clock'>): Promise<void> {
  const surveys = Promise.allSettled(brokers.flatMap((peers) => peers.whenListed() ?? []));
  await within(surveys, { clock, timeoutMs: 2 * FILTERED_HOLD_MS, what: 'the group subscription check' }).catch(() => undefined);
  if (brokers.some(({ differing, survey }) => differing.size > 0 && !survey.isBrokerAware)) await sleep(clock, 2 * FILTERED_HOLD_MS);
}

/**
 * Keeps the POPs of a topic from losing a message that another member subscribes to. Our broker sees to that itself, except for messages that
 * come again in place. At Apache, and at a broker that has not met all members yet, this member leaves the topic to members that subscribe to everything, or else pops for all and hands back.
 */
export class PopFilter {
  constructor(
    private readonly subscription: Subscription,
    private readonly peers: BrokerPeers,
    private readonly parts: PopFilterParts,
  ) {}

  /** @returns undefined when this member must not pop now @throws when the other members cannot be found out */
  async choose(countMax: number, waitMs: number): Promise<PopChoice | undefined> {
    const { subscription, peers, parts } = this;
    if (subscription.expression !== '*') await peers.whenKnown();
    if (peers.isStopped) return undefined;
    if (subscription.expression === '*' || (peers.survey.isBrokerAware && !peers.isAheadOfBroker))
      return { filter: subscription, countMax, waitMs };
    if (peers.isSuperseded(subscription.topic)) return sleep(parts.clock, YIELD_MS).then(() => undefined);
    const filter = peers.filterFor(subscription);
    return {
      filter,
      countMax: parts.settings.orderly && filter !== subscription ? 1 : countMax,
      waitMs: Math.min(waitMs, FILTERED_HOLD_MS),
    };
  }

  /** @returns the messages for this member. A redelivery that no member subscribes to any more is among them, so that it does not vanish */
  async sort(leases: Lease[], { filter }: PopChoice): Promise<Lease[]> {
    const { subscription, peers } = this;
    const { settings, leaseCalls, clock } = this.parts;
    if (subscription.expression === '*') return leases;
    const isWidened = filter !== subscription;
    const isOwn = ({ message }: Lease) =>
      isWidened || peers.differing.size > 0 ? peers.own.selects(message) : matches(subscription, propertyIn(message, PropertyName.TAGS));
    if (!leases.every(isOwn)) await peers.whenKnown()?.catch(() => undefined);
    const yielded = new Set<MessageQueue>();
    const kept = leases.filter((lease) => {
      const isRedelivery = lease.handle.retryFlag !== 0 || lease.earlierCount > 0;
      const kind = isOwn(lease) ? 'deliver' : routeOf({ message: lease.message, isRedelivery }, peers).kind;
      if (peers.isStopped || (settings.orderly && yielded.has(lease.queue)) || kind === 'forward' || kind === 'wait') {
        yielded.add(lease.queue);
        leaseCalls.release(lease);
      } else if (kind === 'deliver') return true;
      // Brokers compare only the hash codes of tags. A message whose acknowledgement fails comes again.
      else leaseCalls.ack(lease).catch(() => undefined);
      return false;
    });
    if (kept.length === 0 && yielded.size > 0 && !peers.isStopped) await sleep(clock, YIELD_MS);
    // Apache counts it as an attempt when another member hands an ordered message back.
    return isWidened && settings.orderly ? kept.map((lease) => ({ ...lease, earlierCount: 0 })) : kept;
  }
}
