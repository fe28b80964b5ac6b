import type { Peer } from '../../remoting/index.js';
import type { ArrivalListener } from '../../store/index.js';

/** A pull that found nothing and waits for a message. */
export interface HeldPull {
  readonly topic: string;
  readonly queueId: number;
  /** The offset of the next message for the consumer. */
  readonly queueOffset: number;
  readonly peer: Peer;
  /** Monotonic milliseconds. */
  readonly deadlineMs: number;
  /** Undefined when every message matches. */
  readonly matches: ((tagsCode: bigint) => boolean) | undefined;
  /** Undefined when every property text matches. */
  readonly matchesProperties?: ((propertyText: string) => boolean) | undefined;
  /** Reads the queue again and answers, with or without messages. */
  readonly answer: () => void;
}

interface Held {
  readonly pull: HeldPull;
  /** The held pulls of the same connection; undefined once this pull is released. */
  ofPeer: Held[] | undefined;
  /** Its index in `ofPeer`. */
  place: number;
}

/**
 * Pulls that wait for a message, by queue. Memory only: a restart closes their connections anyway. Invariant: a held pull is in `queues` and in
 * `byPeer`, or in neither. As Java: PullRequestHoldService.
 *
 * Both indexes keep the pulls in arrays, because every message releases a pull that soon comes back. A map with so many insertions and deletions
 * reallocates its table now and then, and each old table keeps the next one, with all pulls in it, in memory until a full garbage collection.
 */
export class HeldPulls implements ArrivalListener {
  private readonly queues = new Map<string, Map<number, Held[]>>();
  private readonly byPeer = new Map<number, Held[]>();
  private ready: HeldPull[] = [];
  private heldCount = 0;

  constructor(
    private readonly settings: { readonly pullHeldMax: number },
    private readonly maxQueueOffset: (topic: string, queueId: number) => number,
  ) {}

  get size(): number {
    return this.heldCount;
  }

  /** @returns false when the limit is reached or the connection is closed */
  hold(pull: HeldPull): boolean {
    if (this.heldCount >= this.settings.pullHeldMax || pull.peer.closed) return false;
    const ofPeer = this.heldOf(pull.peer);
    const one: Held = { pull, ofPeer, place: ofPeer.length };
    ofPeer.push(one);
    let queue = this.queues.get(pull.topic);
    if (queue === undefined) this.queues.set(pull.topic, (queue = new Map<number, Held[]>()));
    const held = queue.get(pull.queueId);
    if (held === undefined) queue.set(pull.queueId, [one]);
    else held.push(one);
    this.heldCount += 1;
    // A message that arrived while the pull was reading is not announced again.
    if (this.maxQueueOffset(pull.topic, pull.queueId) > pull.queueOffset) this.wake(one);
    return true;
  }

  arrived(message: { topic: string; queueId: number; queueOffset: number; tagsCode: number; properties: string }): void {
    if (this.heldCount === 0) return;
    const held = this.queues.get(message.topic)?.get(message.queueId);
    if (held === undefined) return;
    const tagsCode = BigInt(message.tagsCode);
    for (let i = held.length - 1; i >= 0; i -= 1) {
      const one = held[i];
      if (one === undefined || one.pull.queueOffset > message.queueOffset) continue;
      if (one.pull.matches?.(tagsCode) !== false && one.pull.matchesProperties?.(message.properties) !== false) this.wake(one);
    }
  }

  /** Answers the pulls whose time is up. With `recheck` also those whose queue has new messages that were not announced or do not match. */
  tick(nowMs: number, recheck: boolean): void {
    for (const [topic, queues] of this.queues) {
      for (const [queueId, held] of queues) {
        const maxOffset = recheck ? this.maxQueueOffset(topic, queueId) : 0;
        for (const one of held.filter(({ pull }) => nowMs >= pull.deadlineMs || maxOffset > pull.queueOffset)) this.wake(one);
        if (held.length === 0) queues.delete(queueId);
      }
      if (queues.size === 0) this.queues.delete(topic);
    }
  }

  wakeQueue(topic: string, queueId: number): void {
    for (const one of [...(this.queues.get(topic)?.get(queueId) ?? [])]) this.wake(one);
  }

  wakeTopic(topic: string): void {
    for (const queueId of this.queues.get(topic)?.keys() ?? []) this.wakeQueue(topic, queueId);
  }

  wakeAll(): void {
    for (const held of this.byPeer.values()) for (const one of [...held]) this.wake(one);
  }

  // The store reports many arrivals in one synchronous run. A microtask answers the pulls after that run, still in the same turn of the event loop,
  // so that one answer carries all messages.
  private wake(one: Held): void {
    if (this.remove(one) && this.ready.push(one.pull) === 1) void Promise.resolve().then(() => this.answerReady());
  }

  private answerReady(): void {
    const ready = this.ready;
    this.ready = [];
    for (const pull of ready) if (!pull.peer.closed) pull.answer();
  }

  /** @returns false when it was not held */
  private remove(one: Held): boolean {
    const { pull, ofPeer, place } = one;
    if (ofPeer === undefined) return false;
    one.ofPeer = undefined;
    this.heldCount -= 1;
    const last = ofPeer.pop();
    if (last !== undefined && last !== one) {
      ofPeer[place] = last;
      last.place = place;
    }
    const held = this.queues.get(pull.topic)?.get(pull.queueId);
    // An empty list stays for the next pull; `tick` removes it.
    held?.splice(held.indexOf(one), 1);
    return true;
  }

  private heldOf(peer: Peer): Held[] {
    const known = this.byPeer.get(peer.id);
    if (known !== undefined) return known;
    const held: Held[] = [];
    this.byPeer.set(peer.id, held);
    peer.onClose(() => {
      for (const one of [...held]) this.remove(one);
      this.byPeer.delete(peer.id);
    });
    return held;
  }
}
