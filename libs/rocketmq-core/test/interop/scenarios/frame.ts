import type { AdminClient, ClientInstance, ClientOptions, SubscriptionGroupConfig, TopicSettings } from '../../../src/client/index.js';
import type { JavaDriver } from '../../kit/java-driver.js';
import type { Party, PartyKind } from './party.js';

export type TargetKind = 'ours' | 'apache';

/** The sending and the receiving client. */
export interface Pair {
  readonly from: PartyKind;
  readonly to: PartyKind;
}

const pair = (from: PartyKind, to: PartyKind): Pair => ({ from, to });

/** Each client alone, for scenarios with one party. */
export const eachAlone: readonly Pair[] = [pair('ours', 'ours'), pair('java', 'java')];
export const acrossLanguages: readonly Pair[] = [pair('ours', 'java'), pair('java', 'ours')];
export const everyPair: readonly Pair[] = [...eachAlone, ...acrossLanguages];
export const onlyOurs: readonly Pair[] = [pair('ours', 'ours')];

/**
 * Describes one behaviour of the system and runs against each broker with each client. A scenario takes seconds, asserts nothing about the real clock
 * and runs in parallel with others, so it takes topics and groups with unique names from the world.
 */
export interface Scenario {
  readonly name: string;
  /** Default `everyPair`. */
  readonly pairs?: readonly Pair[];
  /** Default both brokers. */
  readonly targets?: readonly TargetKind[];
  /** Runs without other scenarios, for example because it counts everything on the broker. */
  readonly isAlone?: boolean;
  /** Calls `restartBroker`. These scenarios run in parallel, separate from the others, and share the restart. */
  readonly restarts?: boolean;
  /** Only in the long sets. */
  readonly isLong?: boolean;
  /** Not at older releases of Apache, which answer differently. */
  readonly needsNewest?: boolean;
  run(world: ScenarioWorld): Promise<void>;
}

export type RouteSettings = Required<Pick<TopicSettings, 'readQueueNums' | 'writeQueueNums' | 'perm'>>;

/** The environment of a scenario. Its functions may be destructured. */
export interface ScenarioWorld {
  readonly target: TargetKind;
  /** Version of the broker. `5.5.1` also for ours, which behaves the same. */
  readonly version: string;
  readonly nameServers: string;
  readonly brokerAddress: string;
  readonly from: Party;
  readonly to: Party;
  /** Returns a party by its kind, for scenarios with more than two. */
  readonly party: (kind: PartyKind) => Party;
  /** Returns a name that is unique in this run. */
  readonly named: (what: string) => string;
  /** Creates a topic, by default with 4 queues, and waits until the name server knows it. */
  readonly topic: (what: string, settings?: Partial<TopicSettings>) => Promise<string>;
  /** Changes a topic and waits until its route shows the change. */
  readonly changeTopic: (topic: string, settings: RouteSettings) => Promise<void>;
  /** Creates a subscription group. Missing settings have Java's defaults. */
  readonly group: (what: string, settings?: Partial<SubscriptionGroupConfig>) => Promise<string>;
  readonly admin: AdminClient;
  /** Starts one of our clients with the short settings. It ends with the scenario. */
  readonly client: (options?: Partial<ClientOptions>) => Promise<ClientInstance>;
  readonly java: JavaDriver;
  /** Restarts the broker on its store when all running scenarios have called this. Only for scenarios with `restarts`. */
  readonly restartBroker: () => Promise<void>;
  /** Registers an action for the end of the scenario, also after a failure. The last registered one runs first. */
  readonly onEnd: (action: () => Promise<void>) => void;
}
