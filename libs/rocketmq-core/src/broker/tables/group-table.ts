import { RequestRejected } from '../../base/index.js';
import {
  alterAttributes,
  groupAttributes,
  ConfigLimit,
  groupProblem,
  isSystemGroup,
  newGroupProblem,
  nextDataVersion,
  predefinedGroups,
  READ_FORBIDDEN,
  ResponseCode,
  type DataVersion,
  type GroupChanges,
  type SubscriptionGroupConfig,
} from '../../protocol/index.js';
import { RecentChanges } from './recent-changes.js';
import { replaceAllRows, replaceRows, rowsOf } from '../offsets/replace-rows.js';

/** The content of subscriptionGroup.json. */
export interface GroupSnapshot {
  readonly dataVersion: DataVersion;
  readonly groups: ReadonlyMap<string, SubscriptionGroupConfig>;
  /** Group -> topic -> bits. */
  readonly forbidden: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

interface GroupSettings {
  readonly autoCreateSubscriptionGroup: boolean;
  readonly enableCreateSysGroup: boolean;
}

/** The defaults of Java: SubscriptionGroupConfig. */
function newGroupConfig(groupName: string, more: Partial<SubscriptionGroupConfig> = {}): SubscriptionGroupConfig {
  return {
    groupName,
    consumeEnable: true,
    consumeFromMinEnable: true,
    consumeBroadcastEnable: true,
    consumeMessageOrderly: false,
    retryQueueNums: 1,
    retryMaxTimes: 16,
    groupRetryPolicy: { type: 'CUSTOMIZED' },
    brokerId: 0,
    whichBrokerWhenConsumeSlowly: 1,
    notifyConsumerIdsChangedEnable: true,
    groupSysFlag: 0,
    consumeTimeoutMinute: 15,
    attributes: new Map(),
    ...more,
  };
}

const isValid = ([name, config]: readonly [string, SubscriptionGroupConfig]) =>
  groupProblem(name) === undefined && config.groupName === name;

const copyOf = (forbidden: GroupSnapshot['forbidden']) => new Map([...forbidden].map(([group, topics]) => [group, new Map(topics)]));

/** The consumer groups of this broker. As Java: SubscriptionGroupManager. */
export class GroupTable {
  private readonly groups = new Map<string, SubscriptionGroupConfig>();
  private readonly forbidden = new Map<string, Map<string, number>>();
  private readonly changedNames = new Set<string>();
  private readonly recent = new RecentChanges();
  private version: DataVersion;

  constructor(
    private readonly settings: GroupSettings,
    private readonly now: () => number,
    private readonly onChange: () => void,
  ) {
    this.version = { stateVersion: 0, timestamp: now(), counter: 0 };
    for (const name of predefinedGroups) this.groups.set(name, newGroupConfig(name));
  }

  get dataVersion(): DataVersion {
    return this.version;
  }
  get size(): number {
    return this.groups.size;
  }

  find(group: string): SubscriptionGroupConfig | undefined {
    return this.groups.get(group);
  }

  /** Finds the group. Creates it when it is missing and the settings allow that. @param consumeMessageOrderly of a created group */
  resolve(group: string, consumeMessageOrderly = false): SubscriptionGroupConfig | undefined {
    const known = this.groups.get(group);
    if (known !== undefined) return known;
    const { autoCreateSubscriptionGroup, enableCreateSysGroup } = this.settings;
    if (!autoCreateSubscriptionGroup && !(enableCreateSysGroup && isSystemGroup(group))) return undefined;
    if (newGroupProblem(group) !== undefined) return undefined;
    const config = newGroupConfig(group, { consumeMessageOrderly });
    this.put(config);
    return config;
  }

  all(): Iterable<SubscriptionGroupConfig> {
    return this.groups.values();
  }

  /** Creates or replaces. */
  put(...configs: readonly SubscriptionGroupConfig[]): void {
    if (configs.length === 0) return;
    for (const config of configs) this.groups.set(config.groupName, config);
    this.changed(configs.map(({ groupName }) => groupName));
  }

  /** @returns false when there is no such group */
  remove(group: string): boolean {
    this.forbidden.delete(group);
    if (!this.groups.delete(group)) return false;
    this.changed([group]);
    return true;
  }

  isReadForbidden(group: string, topic: string): boolean {
    return ((this.forbidden.get(group)?.get(topic) ?? 0) & READ_FORBIDDEN) !== 0;
  }

  forbidRead(group: string, topic: string, forbid: boolean): void {
    const topics = this.forbidden.get(group) ?? new Map<string, number>();
    const bits = topics.get(topic) ?? 0;
    const changed = forbid ? bits | READ_FORBIDDEN : bits & ~READ_FORBIDDEN;
    if (changed === bits) return;
    if (changed === 0) topics.delete(topic);
    else topics.set(topic, changed);
    if (topics.size === 0) this.forbidden.delete(group);
    else this.forbidden.set(group, topics);
    this.changed([group]);
  }

  /** @returns the names that were ignored because they are not valid */
  restore(snapshot: GroupSnapshot): string[] {
    const refused: string[] = [];
    for (const [name, config] of snapshot.groups) {
      if (isValid([name, config])) this.groups.set(name, config);
      else refused.push(name);
    }
    for (const [name, topics] of snapshot.forbidden) this.forbidden.set(name, new Map(topics));
    this.version = snapshot.dataVersion;
    return refused;
  }

  /** Takes the table of the master, with its version. */
  replace({ dataVersion, groups, forbidden }: GroupSnapshot): void {
    const changed = [
      ...replaceAllRows(this.groups, new Map([...groups].filter(isValid))),
      ...replaceAllRows(this.forbidden, copyOf(forbidden)),
    ];
    this.copied(changed, dataVersion);
  }

  /** Takes some rows of the master, with its version. */
  apply({ dataVersion, changed, subscriptionGroupTable, forbiddenTable }: GroupChanges): void {
    replaceRows(this.groups, changed, new Map([...subscriptionGroupTable].filter(isValid)));
    replaceRows(this.forbidden, changed, copyOf(forbiddenTable));
    this.copied(changed, dataVersion);
  }

  /** @returns undefined when the changes since this version are not known */
  changedSince(version: DataVersion): readonly string[] | undefined {
    return this.recent.since(version);
  }

  changesOf(changed: readonly string[]): GroupChanges {
    const rows = { subscriptionGroupTable: rowsOf(this.groups, changed), forbiddenTable: rowsOf(this.forbidden, changed) };
    return { changed, dataVersion: this.version, ...rows };
  }

  snapshot(): GroupSnapshot {
    return { dataVersion: this.version, groups: this.groups, forbidden: this.forbidden };
  }

  /** Names of the groups that were created, replaced or removed since the last call. */
  takeChangedNames(): string[] {
    const names = [...this.changedNames];
    this.changedNames.clear();
    return names;
  }

  private copied(names: readonly string[], version: DataVersion): void {
    for (const name of names) this.changedNames.add(name);
    this.version = version;
    this.recent.clear();
    this.onChange();
  }

  private changed(names: readonly string[]): void {
    for (const name of names) this.changedNames.add(name);
    this.recent.add(this.version, names);
    this.version = nextDataVersion(this.version, this.now());
    this.onChange();
  }
}

/**
 * The configuration of a group after a change by an administrator.
 * @param wanted its attribute keys have a sign: `+key` sets, `-key` removes
 * @throws RequestRejected when a value is not valid
 */
export function changedGroup(wanted: SubscriptionGroupConfig, groups: GroupTable): SubscriptionGroupConfig {
  const current = groups.find(wanted.groupName);
  // The rules for new names are stricter. A stored group keeps its name, because Apache before 5.4 allows longer ones.
  const problem = current === undefined ? newGroupProblem(wanted.groupName) : groupProblem(wanted.groupName);
  if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
  if (wanted.retryQueueNums < 0 || wanted.retryQueueNums > ConfigLimit.RETRY_QUEUES) {
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `a group must have between 0 and ${ConfigLimit.RETRY_QUEUES} retry queues`);
  }
  // Subscriptions are not a setting: a tool that omits them, or has read them a while ago, must not end one.
  const { subscriptionDataSet } = current ?? wanted;
  return { ...wanted, subscriptionDataSet, attributes: alterAttributes(groupAttributes, current?.attributes, wanted.attributes) };
}
