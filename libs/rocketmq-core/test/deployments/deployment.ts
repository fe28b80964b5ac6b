import type { ClientInstance, Producer } from '../../src/client/index.js';
import { DEAD_LETTER_REASON } from '../../src/client/reserved-names.js';
import { dlqTopic } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import type { Random } from '../../src/runtime/index.js';
import type { Call, MemberPlan, Mode } from './member.js';

export interface Member {
  stop(): Promise<void>;
  kill(): Promise<void>;
  /** The member does nothing until `work` has ended. */
  blockDuring(work: () => Promise<void>): Promise<void>;
}

export type Launch = (plan: MemberPlan, report: (call: Call) => void) => Promise<Member>;

/** The tags that each version of the service takes from its two topics. */
export const versions = {
  first: [['paid']],
  addedTag: [['paid', 'refunded']],
  changedTag: [['paid', 'shipped']],
  disjoint: [['refunded']],
  addedTopic: [['paid'], ['paid']],
} as const;
export type Version = keyof typeof versions;

interface Sent {
  readonly topic: string;
  readonly tag: string;
  readonly key: string;
  readonly ends: Set<Call['end'] | 'dead'>;
  /** Whether the group has been without a subscriber of the message since it was sent. */
  isOrphan: boolean;
}

export const topicsOf = (group: string): string[] => [`${group}-orders`, `${group}-refunds`];

/** The processes of one group, and the fate of each message that one of them subscribed to when it was sent. */
export class Deployment {
  readonly members = new Map<Member, MemberPlan['listeners']>();
  private readonly sent: Sent[] = [];
  private readonly lastOfKey = new Map<string, number>();
  private readonly violations: string[] = [];

  constructor(
    private readonly mode: Mode,
    private readonly group: string,
    private readonly parts: {
      readonly producer: Producer;
      readonly launch: Launch;
      readonly random: Random;
      readonly leaseMs: number;
      readonly patienceMs: number;
    },
  ) {}

  async deploy(version: Version): Promise<Member> {
    const { mode, group } = this;
    const listeners = Object.fromEntries(versions[version].map((tags, at) => [String(topicsOf(group)[at]), tags]));
    const member = await this.parts.launch({ mode, group, listeners, leaseMs: this.parts.leaseMs }, (call) => this.called(call));
    this.members.set(member, listeners);
    return member;
  }

  /** @param isDuringCalls a failure may not have reached the broker, so the message need not wait for a retry */
  async remove(member: Member, how: 'stop' | 'kill', { isDuringCalls = false } = {}): Promise<void> {
    this.members.delete(member);
    for (const one of this.sent) one.isOrphan ||= !this.subscribed().some(({ topic, tag }) => topic === one.topic && tag === one.tag);
    await member[how]();
    if (isDuringCalls) for (const { ends } of this.sent) ends.delete('failed');
  }

  async send(count: number): Promise<void> {
    const { producer, random } = this.parts;
    for (let left = count; left > 0; left -= 1) {
      const { topic, tag } = pick(this.subscribed(), random);
      const key = `${topic}-${random.below(6)}`;
      const id = this.sent.push({ topic, tag, key, ends: new Set(), isOrphan: false }) - 1;
      await producer.send({ topic, tags: tag, body: String(id) }, { shardingKey: key });
    }
  }

  /** @throws Error when a message stays away, has met the wrong member, or has overtaken another one of its key */
  async settle(): Promise<void> {
    const missing = () => this.sent.flatMap((one, id) => (this.isOwed(one) ? [{ id, ...one }] : []));
    const isOver = (left: readonly unknown[]) => left.length === 0 || this.violations.length > 0;
    await eventually(`no message of ${this.group} is lost`, () => Promise.resolve(missing()), isOver, {
      timeoutMs: this.parts.patienceMs,
    });
    if (this.violations.length > 0) throw new Error(`${this.group}: ${this.violations.join('; ')}`);
  }

  watchDeadLetters(client: ClientInstance): Promise<void> {
    return client
      .pushConsumer({
        group: `audit-${this.group}`,
        subscriptions: new Map([[dlqTopic(this.group), '*']]),
        onMessage: ({ body, properties }) => this.deadLetter(Number(body.toString()), properties.get(DEAD_LETTER_REASON)),
      })
      .start();
  }

  private deadLetter(id: number, reason: string | undefined): void {
    this.sent[id]?.ends.add('dead');
    if (reason === undefined || this.sent[id]?.isOrphan !== true) this.violations.push(`${id} is a dead letter: ${reason ?? 'no reason'}`);
  }

  /** A retry outlives its subscribers. That needs a topic which is still read. */
  private isOwed({ ends, isOrphan, topic }: Sent): boolean {
    if (ends.has('handled') || ends.has('dead') || (this.mode === 'simple' && ends.has('unroutable'))) return false;
    return !isOrphan || (ends.has('failed') && topic === topicsOf(this.group)[0]);
  }

  private get isOrdered(): boolean {
    return this.mode.includes('ordered');
  }

  private subscribed(): { topic: string; tag: string }[] {
    return [...this.members.values()].flatMap((listeners) =>
      Object.entries(listeners).flatMap(([topic, tags]) => tags.map((tag) => ({ topic, tag }))),
    );
  }

  private called({ id, end }: Call): void {
    const { ends, isOrphan, key } = this.sent[id] as Sent;
    if (end === 'unroutable' && !isOrphan) this.violations.push(`${id} met a member without its listener`);
    if (end === 'handled' && this.isOrdered && !isOrphan && !ends.has(end)) {
      if (id < (this.lastOfKey.get(key) ?? -1)) this.violations.push(`${id} was overtaken`);
      this.lastOfKey.set(key, id);
    }
    ends.add(end);
  }
}

export const pick = <T>(items: readonly T[], random: Random): T => items[random.below(items.length)] as T;
