import { messageOf } from '../../base/index.js';
import {
  decodeKVTable,
  encodeCompressedRegisterBrokerBody,
  initialDataVersion,
  Permission,
  RegisterBrokerBody,
  type TopicConfig,
  type DataVersion,
} from '../../protocol/index.js';
import type { RemotingClient } from '../../remoting/index.js';
import { Loop, waitAtMost } from '../../runtime/index.js';
import { NameServerLink, type NameServerLinkOptions } from './name-server-link.js';

export interface RegistrationContent {
  readonly topics: Iterable<TopicConfig>;
  readonly dataVersion: DataVersion;
  /** Narrows the permission of every topic. */
  readonly brokerPermission: number;
}

export function registrationBody({ topics, dataVersion, brokerPermission }: RegistrationContent, compressed: boolean): Iterable<Buffer> {
  const narrowed = (brokerPermission & Permission.READ_WRITE) !== Permission.READ_WRITE;
  const topicConfigTable = new Map<string, TopicConfig>();
  for (const topic of topics) topicConfigTable.set(topic.topicName, narrowed ? { ...topic, perm: topic.perm & brokerPermission } : topic);
  const topicConfigSerializeWrapper = {
    dataVersion,
    mappingDataVersion: initialDataVersion,
    topicConfigTable,
    topicQueueMappingDetailMap: new Map(),
    topicQueueMappingInfoMap: new Map(),
  };
  const body = { filterServerList: [], topicConfigSerializeWrapper };
  return compressed ? [encodeCompressedRegisterBrokerBody(body)] : RegisterBrokerBody.pieces(body);
}

export interface RegisterLoopOptions extends Omit<NameServerLinkOptions, 'address' | 'client' | 'onAnswer'> {
  readonly client: Pick<RemotingClient, 'invoke' | 'onClose'>;
  /** The current list of name servers. */
  readonly addresses: () => readonly string[];
  /** Called with the topics that a name server lists as ordered across brokers. */
  readonly onOrderedTopics: (topics: Iterable<string>) => void;
}

const LIST_PERIOD_MS = 5000;

/** Registers with every name server independently: one that does not answer delays no other. As Java: BrokerController.registerBrokerAll. */
export class RegisterLoop {
  private readonly links = new Map<string, NameServerLink>();
  private readonly loop: Loop;
  private readonly leaving = new Set<Promise<void>>();

  constructor(private readonly options: RegisterLoopOptions) {
    const { clock, logger, client } = options;
    this.loop = new Loop({ name: 'name server list update', clock, logger, periodMs: LIST_PERIOD_MS, run: () => void this.follow() });
    client.onClose((address) => this.links.get(address)?.connectionLost());
  }

  /** Whether at least one name server knows this broker. */
  get registered(): boolean {
    return [...this.links.values()].some((link) => link.isRegistered);
  }

  /** Why this master stays out of the routes. */
  get refusal(): string | undefined {
    return this.options.claim?.refusal;
  }

  /** Resolves after the first attempt with each name server, or after `capMs`. */
  async start(capMs: number): Promise<void> {
    const attempts = this.follow();
    this.loop.start();
    await this.within(capMs, attempts);
  }

  /** @param topics the changed ones; the next full registration sends all */
  announce(topics: readonly TopicConfig[]): void {
    for (const link of this.links.values()) link.announce(topics);
  }

  /** Sends all topics again, after a change that concerns each of them. */
  announceAll(): void {
    for (const link of this.links.values()) link.refresh();
  }

  /** Tries the name servers that do not know this broker now, instead of after their pause. */
  retry(): void {
    for (const link of this.links.values()) if (!link.isRegistered) link.refresh();
  }

  /** Resolves when every registered name server has received the announced topics, or after `capMs`. */
  announced(capMs: number): Promise<void> {
    return this.within(
      capMs,
      [...this.links.values()].map((link) => link.announced()),
    );
  }

  /** Unregisters, and waits at most `capMs` for name servers that do not answer. */
  async stop(capMs: number): Promise<void> {
    await this.loop.stop();
    await this.within(capMs, [...[...this.links.values()].map((link) => link.stop()), ...this.leaving]);
    this.links.clear();
  }

  /** @returns the first registration attempts with new name servers */
  private follow(): Promise<void>[] {
    const { addresses, ...rest } = this.options;
    const wanted = new Set(addresses());
    for (const [address, link] of this.links) {
      if (wanted.has(address)) continue;
      this.links.delete(address);
      const left = link.stop().finally(() => this.leaving.delete(left));
      this.leaving.add(left);
    }
    const attempts: Promise<void>[] = [];
    for (const address of wanted) {
      if (this.links.has(address)) continue;
      const link = new NameServerLink({ ...rest, address, onAnswer: (body) => this.readOrderedTopics(body) });
      this.links.set(address, link);
      attempts.push(link.start());
    }
    return attempts;
  }

  private readOrderedTopics(body: Buffer | undefined): void {
    if (body === undefined || body.length === 0) return;
    try {
      this.options.onOrderedTopics(decodeKVTable(body).table.keys());
    } catch (error) {
      this.options.logger.log('warn', 'failed to parse the response to a registration', { error: messageOf(error) });
    }
  }

  private async within(capMs: number, work: readonly Promise<void>[]): Promise<void> {
    if (work.length > 0) await waitAtMost(this.options.clock, capMs, Promise.all(work));
  }
}
