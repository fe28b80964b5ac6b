import { BloomFilter, type BloomBits, type SqlFilter, type SqlFilterTable } from '../../filter/index.js';
import type { ConsumerFilterData, ConsumerFilterTable, SubscriptionData } from '../../protocol/index.js';
import { isTagExpression } from './tag-filter.js';

/** The expression by which a group filters a topic. */
export interface RegisteredFilter {
  readonly group: string;
  readonly topic: string;
  readonly expression: string;
  readonly filter: SqlFilter;
  /** Version of the subscription that contained the expression. */
  readonly clientVersion: number;
}

interface Entry extends RegisteredFilter {
  clientVersion: number;
  /** Milliseconds since the epoch, like `deadTime`. */
  readonly bornTime: number;
  /** When the group stopped subscribing; 0 while it subscribes. */
  deadTime: number;
  readonly bloomFilterData: BloomBits;
}

export interface FilterSettings {
  readonly maxErrorRateOfBloomFilter: number;
  readonly expectConsumerNumUseFilter: number;
  readonly filterDataCleanTimeSpan: number;
}

const SQL92 = 'SQL92';
/** Consumers in a loaded file count as offline for this long. As Java: ConsumerFilterManager.decode. */
const DEAD_BEFORE_LOAD_MS = 30_000;

/** The SQL expressions of consumer groups, by topic and group. As Java: ConsumerFilterManager. */
export class FilterTable {
  private readonly topics = new Map<string, Map<string, Entry>>();
  /** The topics of each group that filters by SQL. */
  private readonly topicsOf = new Map<string, Set<string>>();
  private readonly bloom: BloomFilter;
  private changeCount = 0;

  /** @param now milliseconds since the epoch */
  constructor(
    private readonly settings: FilterSettings,
    private readonly expressions: SqlFilterTable,
    private readonly now: () => number,
  ) {
    this.bloom = new BloomFilter(settings.maxErrorRateOfBloomFilter, settings.expectConsumerNumUseFilter);
  }

  /** Grows with every change. */
  get changes(): number {
    return this.changeCount;
  }

  find(topic: string, group: string): RegisteredFilter | undefined {
    return this.topics.get(topic)?.get(group);
  }

  /** Registers all subscriptions of a group. `ConsumerTable` has chosen among their versions. */
  register(group: string, subscriptions: readonly SubscriptionData[]): void {
    for (const data of subscriptions) this.registerOne(group, data);
    const topics = new Set(subscriptions.map(({ topic }) => topic));
    for (const entry of this.entriesOf(group)) if (!topics.has(entry.topic)) this.die(entry);
  }

  /** The last member has left. The expressions are kept for `filterDataCleanTimeSpan`. */
  unregister(group: string): void {
    for (const entry of this.entriesOf(group)) this.die(entry);
  }

  /** Removes expressions that were not used for `filterDataCleanTimeSpan`. */
  dropDead(): void {
    for (const [topic, groups] of this.topics) {
      for (const { group, deadTime, bornTime } of groups.values()) {
        if (deadTime < bornTime || this.now() - deadTime < this.settings.filterDataCleanTimeSpan) continue;
        groups.delete(group);
        this.forgetTopic(group, topic);
        this.changeCount += 1;
      }
      if (groups.size === 0) this.topics.delete(topic);
    }
  }

  snapshot(): ConsumerFilterTable {
    const dataOf = (groups: Map<string, Entry>) => new Map([...groups].map(([group, entry]) => [group, printed(entry)]));
    const rows = [...this.topics].map(([topic, groups]) => [topic, { topic, groupFilterData: dataOf(groups) }] as const);
    return { filterDataByTopic: new Map(rows) };
  }

  /** Skips expressions that do not compile: their consumers get an error at the next pull. @returns the number of skipped ones */
  restore({ filterDataByTopic }: ConsumerFilterTable): number {
    let refused = 0;
    for (const { groupFilterData } of filterDataByTopic.values()) {
      for (const data of groupFilterData.values()) if (!this.restoreOne(data)) refused += 1;
    }
    return refused;
  }

  private restoreOne({ consumerGroup: group, topic, expression, expressionType, ...times }: ConsumerFilterData): boolean {
    const filter = this.compiled(expression, expressionType);
    if (filter === undefined || expression === undefined) return false;
    const { bornTime, clientVersion } = times;
    const deadTime = times.deadTime === 0 ? Math.max(bornTime, this.now() - DEAD_BEFORE_LOAD_MS) : times.deadTime;
    this.put({ group, topic, expression, filter, clientVersion, bornTime, deadTime, bloomFilterData: this.bitsOf(group, topic) });
    return true;
  }

  private registerOne(group: string, data: SubscriptionData): void {
    const { topic, subString: expression, expressionType, subVersion: clientVersion } = data;
    if (isTagExpression(expressionType) || expression === '') return;
    const known = this.topics.get(topic)?.get(group);
    if (known?.expression === expression) return this.renew(known, clientVersion);
    const filter = this.compiled(expression, expressionType);
    // An invalid expression also removes the older one, so that pulls get an error instead of messages of the old filter.
    if (filter === undefined) return this.remove(topic, group);
    const bornTime = this.now();
    this.put({ group, topic, expression, filter, clientVersion, bornTime, deadTime: 0, bloomFilterData: this.bitsOf(group, topic) });
  }

  private renew(entry: Entry, clientVersion: number): void {
    if (entry.clientVersion === clientVersion && entry.deadTime === 0) return;
    entry.clientVersion = clientVersion;
    entry.deadTime = 0;
    this.changeCount += 1;
  }

  private die(entry: Entry): void {
    if (entry.deadTime >= entry.bornTime) return;
    entry.deadTime = this.now();
    this.changeCount += 1;
  }

  private put(entry: Entry): void {
    let groups = this.topics.get(entry.topic);
    if (groups === undefined) this.topics.set(entry.topic, (groups = new Map<string, Entry>()));
    groups.set(entry.group, entry);
    const topics = this.topicsOf.get(entry.group);
    if (topics === undefined) this.topicsOf.set(entry.group, new Set([entry.topic]));
    else topics.add(entry.topic);
    this.changeCount += 1;
  }

  private remove(topic: string, group: string): void {
    if (this.topics.get(topic)?.delete(group) !== true) return;
    this.forgetTopic(group, topic);
    this.changeCount += 1;
  }

  private forgetTopic(group: string, topic: string): void {
    const topics = this.topicsOf.get(group);
    topics?.delete(topic);
    if (topics?.size === 0) this.topicsOf.delete(group);
  }

  private entriesOf(group: string): Entry[] {
    return [...(this.topicsOf.get(group) ?? [])].flatMap((topic) => this.topics.get(topic)?.get(group) ?? []);
  }

  private compiled(expression: string | undefined, expressionType: string | undefined): SqlFilter | undefined {
    if (expression === undefined || expressionType !== SQL92) return undefined;
    const compilation = this.expressions.compile(expression);
    return compilation.kind === 'compiled' ? compilation.filter : undefined;
  }

  private bitsOf(group: string, topic: string): BloomBits {
    return this.bloom.bitsOf(`${group}#${topic}`);
  }
}

function printed({
  group: consumerGroup,
  topic,
  expression,
  clientVersion,
  bornTime,
  deadTime,
  bloomFilterData,
}: Entry): ConsumerFilterData {
  const { bitNum, bitPos } = bloomFilterData;
  return {
    consumerGroup,
    topic,
    expression,
    expressionType: SQL92,
    clientVersion,
    bornTime,
    deadTime,
    dead: deadTime >= bornTime,
    bloomFilterData: { bitNum, bitPos: [...bitPos] },
  };
}
