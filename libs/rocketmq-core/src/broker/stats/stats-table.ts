import { isPredefinedGroup, isSystemTopic } from '../../protocol/index.js';
import { forEachInSlices, type TurnClock } from '../../runtime/index.js';
import type { AppendOutcome } from '../../store/index.js';
import { StatsItem, type StatsSnapshot } from './stats-item.js';

interface Flow {
  readonly messages: StatsItem;
  readonly bytes: StatsItem;
}

interface GetFlow extends Flow {
  readonly isSystem: boolean;
}

interface PutFlow extends GetFlow {
  /** By the type of the messages. */
  readonly types: Map<string, { messages: number; bytes: number }>;
}

export interface FlowTotals {
  readonly messages: number;
  readonly bytes: number;
}

const SAMPLES_PER_SLICE = 2000;

/** Counts stored and delivered messages by topic and group. Times are monotonic milliseconds. As Java: BrokerStatsManager. */
export class StatsTable {
  private readonly puts = new Map<string, PutFlow>();
  private readonly unknown = new Map<string, number>();
  private readonly gets = new Map<string, Map<string, GetFlow>>();
  private readonly sendBacks = new Map<string, Map<string, StatsItem>>();
  private readonly deadLetters = new Map<string, Map<string, number>>();
  private readonly brokerPut: StatsItem;
  private readonly brokerGet: StatsItem;
  private putCount = 0;
  private getCount = 0;
  private deliveredCount = 0;

  /** @param cluster the key of the broker's totals */
  constructor(
    private readonly cluster: string,
    private readonly monotonic: () => number,
  ) {
    this.brokerPut = new StatsItem(monotonic());
    this.brokerGet = new StatsItem(monotonic());
  }

  /**
   * @param outcome after a late or failed sync it is not known whether the message is on the disk, so such messages are counted separately
   * @param type a message type in lower case. As Java: TopicMessageType
   */
  countPut(
    topic: string,
    messages: number,
    { kind, size = 0 }: { readonly kind: AppendOutcome['kind']; readonly size?: number },
    type = 'normal',
  ): void {
    if (kind === 'flush-disk-timeout' || kind === 'sync-failed') {
      this.unknown.set(topic, (this.unknown.get(topic) ?? 0) + messages);
      return;
    }
    let flow = this.puts.get(topic);
    if (flow === undefined) this.puts.set(topic, (flow = { ...this.newFlow(topic), types: new Map() }));
    flow.messages.add(messages);
    flow.bytes.add(size);
    const ofType = flow.types.get(type);
    if (ofType === undefined) flow.types.set(type, { messages, bytes: size });
    else {
      ofType.messages += messages;
      ofType.bytes += size;
    }
    this.brokerPut.add(messages);
    if (!flow.isSystem) this.putCount += messages;
  }

  countGet(group: string, topic: string, flow: FlowTotals): void {
    let topics = this.gets.get(group);
    if (topics === undefined) this.gets.set(group, (topics = new Map<string, GetFlow>()));
    let counts = topics.get(topic);
    if (counts === undefined) topics.set(topic, (counts = this.newFlow(topic)));
    counts.messages.add(flow.messages);
    counts.bytes.add(flow.bytes);
    this.brokerGet.add(flow.messages);
    if (!counts.isSystem) this.getCount += flow.messages;
    if (!isPredefinedGroup(group)) this.deliveredCount += flow.messages;
  }

  /** @param topic the original topic of the message */
  countSendBack(group: string, topic: string): void {
    let topics = this.sendBacks.get(group);
    if (topics === undefined) this.sendBacks.set(group, (topics = new Map<string, StatsItem>()));
    let item = topics.get(topic);
    if (item === undefined) topics.set(topic, (item = new StatsItem(this.monotonic())));
    item.add(1);
  }

  countDeadLetter(group: string, topic: string): void {
    let topics = this.deadLetters.get(group);
    if (topics === undefined) this.deadLetters.set(group, (topics = new Map<string, number>()));
    topics.set(topic, (topics.get(topic) ?? 0) + 1);
  }

  /** Stored messages without those of system topics, as `getTotal`. As Java: BrokerStatsManager.getBrokerPutNumsWithoutSystemTopic. */
  get putTotal(): number {
    return this.putCount;
  }
  get getTotal(): number {
    return this.getCount;
  }

  /** Messages that consumers have received. Tools such as the console read under a predefined group, which is left out. @internal */
  get deliveredTotal(): number {
    return this.deliveredCount;
  }

  putPerSecond(topic: string): number {
    return this.puts.get(topic)?.messages.minute.tps ?? 0;
  }

  getPerSecond(group: string, topic: string): number {
    return this.gets.get(group)?.get(topic)?.messages.minute.tps ?? 0;
  }

  /**
   * @param name TOPIC_PUT_NUMS, TOPIC_PUT_SIZE, GROUP_GET_NUMS, GROUP_GET_SIZE, SNDBCK_PUT_NUMS (key `topic@group`), BROKER_PUT_NUMS or BROKER_GET_NUMS
   * @returns undefined when nothing was counted under that name and key
   */
  view(name: string, key: string): { minute: StatsSnapshot; hour: StatsSnapshot; day: StatsSnapshot } | undefined {
    const item = this.find(name, key);
    return item && { minute: item.minute, hour: item.hour, day: item.day };
  }

  *putFlows(): Iterable<FlowTotals & { topic: string; type: string }> {
    for (const [topic, { types }] of this.puts) for (const [type, totals] of types) yield { topic, type, ...totals };
  }

  unknownPuts(): Iterable<readonly [topic: string, messages: number]> {
    return this.unknown;
  }

  *getFlows(): Iterable<FlowTotals & { group: string; topic: string }> {
    for (const [group, topics] of this.gets) {
      for (const [topic, flow] of topics) yield { group, topic, messages: flow.messages.value, bytes: flow.bytes.value };
    }
  }

  *deadLetterCounts(): Iterable<{ group: string; topic: string; messages: number }> {
    for (const [group, topics] of this.deadLetters) for (const [topic, messages] of topics) yield { group, topic, messages };
  }

  removeTopic(topic: string): void {
    this.puts.delete(topic);
    this.unknown.delete(topic);
    for (const counts of [this.gets, this.sendBacks, this.deadLetters]) for (const topics of counts.values()) topics.delete(topic);
  }

  removeGroup(group: string): void {
    for (const counts of [this.gets, this.sendBacks, this.deadLetters]) counts.delete(group);
  }

  sample(nowMs: number, clock: TurnClock): Promise<void> {
    return forEachInSlices(clock, this.items(), (item) => item.sample(nowMs), SAMPLES_PER_SLICE);
  }

  private *items(): Iterable<StatsItem> {
    yield* [this.brokerPut, this.brokerGet];
    for (const flows of [this.puts, ...this.gets.values()]) for (const { messages, bytes } of flows.values()) yield* [messages, bytes];
    for (const topics of this.sendBacks.values()) yield* topics.values();
  }

  private find(name: string, key: string): StatsItem | undefined {
    if (name === 'BROKER_PUT_NUMS' || name === 'BROKER_GET_NUMS') {
      if (key !== this.cluster) return undefined;
      return name === 'BROKER_PUT_NUMS' ? this.brokerPut : this.brokerGet;
    }
    if (name === 'SNDBCK_PUT_NUMS') return ofTopicAndGroup(this.sendBacks, key);
    const [, source, figure] = /^(TOPIC_PUT|GROUP_GET)_(NUMS|SIZE)$/.exec(name) ?? [];
    if (source === undefined) return undefined;
    const flow = source === 'TOPIC_PUT' ? this.puts.get(key) : ofTopicAndGroup(this.gets, key);
    return figure === 'NUMS' ? flow?.messages : flow?.bytes;
  }

  private newFlow(topic: string): GetFlow {
    const nowMs = this.monotonic();
    return { messages: new StatsItem(nowMs), bytes: new StatsItem(nowMs), isSystem: isSystemTopic(topic) };
  }
}

/** @param key `topic@group` */
function ofTopicAndGroup<T>(byGroup: ReadonlyMap<string, ReadonlyMap<string, T>>, key: string): T | undefined {
  const at = key.indexOf('@');
  return byGroup.get(key.slice(at + 1))?.get(key.slice(0, at));
}
