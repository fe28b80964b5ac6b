import { messageOf } from '../../../base/index.js';
import { MASTER_ID, type MessageExt } from '../../../protocol/index.js';
import { type Clock, Loop, type Timer } from '../../../runtime/index.js';
import type { RouteTable } from '../../instance/route-table.js';
import type { Subscription } from '../subscription-table.js';
import type { MemberSubscriptions } from './member-subscriptions.js';
import { isVanished, MemberSurvey, type SurveyParts } from './member-survey.js';

export interface BrokerPeersParts extends SurveyParts {
  readonly own: () => MemberSubscriptions;
  /** The members that differ from this one have changed. */
  readonly changed: () => void;
  readonly table: Pick<RouteTable, 'readAddress'>;
  readonly clock: Clock;
}

/** Covers lost notifications. */
const PERIOD_MS = 20_000;
const RETRY_MS = 500;
/** How long a consumer skips nothing for the sake of a member that does not answer. */
const PATIENCE_MS = 30_000;

/**
 * The members of a group that subscribe differently from this one, as one broker sees them.
 *
 * Invariant: a consumer passes a message that it does not subscribe to only while `outdated` is undefined, and no other member selects it. The
 * broker announces a new member on the connection that also carries its answers, so the announcement comes before the member's first message.
 */
export class BrokerPeers {
  /** By client id. */
  differing: ReadonlyMap<string, MemberSubscriptions> = new Map();
  /** Set from a change of the group until the members are known again. */
  outdated: Promise<void> | undefined;
  readonly survey: MemberSurvey;
  private endWait: (() => void) | undefined;
  private notifications = 0;
  private giveUpAtMs = 0;
  private retry: Timer | undefined;
  private isRunning = false;
  private readonly loop: Loop;

  constructor(
    private readonly brokerName: string,
    private readonly parts: BrokerPeersParts,
  ) {
    const { clock, logger } = parts;
    this.survey = new MemberSurvey(parts);
    this.loop = new Loop({ name: 'survey of members', clock, logger, periodMs: PERIOD_MS, run: () => this.update() });
  }

  refresh(): void {
    this.isRunning = true;
    this.notifications += 1;
    if (this.outdated === undefined) this.giveUpAtMs = this.parts.clock.monotonic() + PATIENCE_MS;
    this.outdated ??= new Promise((resolve) => (this.endWait = resolve));
    this.loop.start();
    this.loop.kick();
  }

  get isStopped(): boolean {
    return !this.isRunning && this.notifications > 0;
  }

  stop(): void {
    this.isRunning = false;
    this.retry?.cancel();
    void this.loop.stop();
    this.settle();
  }

  /** The filter that passes the messages of all members. It is `subscription` itself when that does. */
  filterFor(subscription: Subscription): Subscription {
    let filter = subscription;
    for (const other of this.differing.values()) if (!this.parts.own().covers(other, subscription.topic)) filter = other.widen(filter);
    return filter;
  }

  isOwn(message: MessageExt): boolean {
    return this.parts.own().selects(message);
  }

  /** The members to leave a message to. Empty when this member selects it, or no member does. Connected members are preferred. */
  takersOf(message: MessageExt): string[] {
    if (this.differing.size === 0 || this.isOwn(message)) return [];
    const takers = [...this.differing].flatMap(([clientId, other]) => (other.selects(message) ? [clientId] : []));
    return takers.every(isVanished) ? takers : takers.filter((id) => !isVanished(id));
  }

  /** Whether the member lacks messages of the topic, while another one subscribes to those of all members. */
  isSuperseded(topic: string, clientId = this.parts.clientId): boolean {
    if (this.differing.size === 0) return false;
    const own = this.parts.own();
    const all = [own, ...new Set([...this.differing].flatMap(([id, other]) => (isVanished(id) ? [] : [other])))];
    const coversAll = (one: MemberSubscriptions) => all.every((other) => one.covers(other, topic));
    return !coversAll(this.differing.get(clientId) ?? own) && all.some(coversAll);
  }

  private async update(): Promise<void> {
    const { clock, own, changed } = this.parts;
    const { notifications } = this;
    this.retry?.cancel();
    const isComplete = await this.ask();
    if (!this.isRunning) return;
    const before = this.differing;
    const differing = [...this.survey.members].flatMap(([id, other]) => (other && other.text !== own().text ? [[id, other] as const] : []));
    this.differing = new Map(differing.sort(([a], [b]) => (a < b ? -1 : 1)));
    if (clock.monotonic() >= this.giveUpAtMs || (isComplete && notifications === this.notifications)) this.settle();
    else this.retry = clock.after(RETRY_MS, () => this.loop.kick());
    const isSame = before.size === differing.length && differing.every(([id, { text }]) => before.get(id)?.text === text);
    if (!isSame || this.survey.newestAtProxy !== undefined) changed();
  }

  private async ask(): Promise<boolean> {
    const { table, group, logger } = this.parts;
    const address = table.readAddress(this.brokerName, MASTER_ID)?.address;
    // The members at a broker that has left the routes no longer count.
    if (address === undefined) this.survey.members = new Map();
    try {
      return (
        address !== undefined &&
        (await this.survey.run(address, { isNotified: this.outdated !== undefined, differ: this.differing.size > 0 }))
      );
    } catch (error) {
      logger.log('debug', 'the subscriptions of the other members are not known', { group, address, error: messageOf(error) });
      return false;
    }
  }

  private settle(): void {
    this.outdated = undefined;
    this.endWait?.();
  }
}
