import type { RocketMQConnectionOptions } from '../src/index.js';

type Watch = NonNullable<RocketMQConnectionOptions['watchRelay']>;

/** Knows the outbox relays of the applications under test, whose messages have not reached the broker yet. */
export class RelayWatch {
  private readonly relays = new Set<Parameters<Watch>[0]>();

  readonly watch: Watch = (relay) => {
    this.relays.add(relay);
    return () => void this.relays.delete(relay);
  };

  /** Adds the outboxes to what `atBroker` finds. A message may move between the two at any time, so the relays must be idle throughout. */
  async waitingMessages(atBroker: () => Promise<readonly string[]>): Promise<readonly string[]> {
    const sentBefore = this.sent;
    const left = await atBroker();
    if (left.length > 0) return left;
    // A database that does not respond may have messages too.
    const counts = await Promise.all([...this.relays].map((relay) => relay.waiting().catch(() => 1)));
    return counts.some((count) => count > 0) || this.sent !== sentBefore ? ['messages in the outbox'] : [];
  }

  private get sent(): number {
    return [...this.relays].reduce((sum, { sent }) => sum + sent, 0);
  }
}
