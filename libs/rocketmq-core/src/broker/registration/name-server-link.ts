import { innerRefusal } from '../../auth/index.js';
import { crc32, isOperationFailed, messageOf, OperationFailed } from '../../base/index.js';
import { ALL_TOPICS_FIELD, MASTER_ID, RegisterBroker, ResponseCode, UnregisterBroker, type TopicConfig } from '../../protocol/index.js';
import type { Answer, RemotingClient } from '../../remoting/index.js';
import { Loop, joinInSlices, type Clock, type Logger, type Timer } from '../../runtime/index.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import type { NameClaim } from './name-claim.js';

/** Pause between attempts after a failure or a lost connection. */
const RETRY_MS = 5000;
/** The first retry comes sooner, and each pause is twice the last one: the broker soon finds a name server that starts at the same time. */
const FIRST_RETRY_MS = 200;
const UNREGISTER_TIMEOUT_MS = 3000;

export interface NameServerLinkOptions {
  /** `host:port`. */
  readonly address: string;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly identity: () => BrokerIdentity;
  /** Only a master has one. */
  readonly claim?: NameClaim | undefined;
  /** Encodes the registration of these topics, or of all, as they are at the time of the call. */
  readonly encode: (topics: readonly TopicConfig[] | 'all') => Iterable<Buffer>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly settings: {
    readonly authenticationEnabled?: boolean;
    readonly brokerId: number;
    readonly compressedRegister: boolean;
    readonly registerNameServerPeriod: number;
    readonly registerBrokerTimeoutMills: number;
  };
  /** Called with the body of each successful answer, which lists ordered topics. */
  readonly onAnswer: (body: Buffer | undefined) => void;
}

/**
 * Keeps the registration with one name server up to date. Sends all topics at first and once in every period, and only changed ones in between. A
 * name server accepts single topics only after it has received all, so all are sent again after a failure or a lost connection.
 */
export class NameServerLink {
  private readonly changed = new Map<string, TopicConfig>();
  private waiting: (() => void)[] = [];
  private registered = false;
  private loggedFailure: 'refusal' | 'outage' | undefined;
  private sentAllMs = 0;
  private retryMs = FIRST_RETRY_MS;
  private retry: Timer | undefined;
  private readonly stopping = new AbortController();
  private readonly loop: Loop;

  constructor(private readonly options: NameServerLinkOptions) {
    const { address, clock, logger } = options;
    this.loop = new Loop({
      name: `registration with ${address}`,
      clock,
      logger,
      periodMs: RETRY_MS,
      initialDelayMs: 0,
      run: () => this.round(),
    });
  }

  get isRegistered(): boolean {
    return this.registered;
  }

  /** Resolves after the first attempt, successful or not. */
  start(): Promise<void> {
    const firstRound = this.nextRound();
    this.loop.start();
    return firstRound;
  }

  /** Without the connection the name server may remove this broker, or may have given its name to a successor. */
  connectionLost(): void {
    if (this.registered) this.retrySoon();
    this.registered = false;
  }

  refresh(): void {
    this.sentAllMs = -Infinity;
    this.loop.kick();
  }

  announce(topics: readonly TopicConfig[]): void {
    for (const topic of topics) this.changed.set(topic.topicName, topic);
    this.loop.kick();
  }

  /**
   * Resolves when the name server has received the topics announced so far, or an attempt has failed. Resolves at once while the broker is not
   * registered there.
   */
  announced(): Promise<void> {
    if (!this.registered) return Promise.resolve();
    const round = this.nextRound();
    this.loop.kick();
    return round;
  }

  /** Unregisters. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.retry?.cancel();
    await this.loop.stop();
    for (const resolve of this.waiting) resolve();
    if (!this.registered) return;
    this.registered = false;
    const { client, address, logger, settings, claim } = this.options;
    const { clusterName, brokerName, address: brokerAddr } = this.options.identity();
    const header = { clusterName, brokerName, brokerId: settings.brokerId, brokerAddr };
    // The claim tells where the log ends.
    const ext = new Map(claim?.hasEnded === false ? [claim.field()] : []);
    await client.invoke(address, UnregisterBroker, header, { timeoutMs: UNREGISTER_TIMEOUT_MS, ext }).catch((error: unknown) => {
      logger.log('warn', 'failed to unregister from a name server', { nameServer: address, error: messageOf(error) });
    });
  }

  private nextRound(): Promise<void> {
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  private async round(): Promise<void> {
    const waiting = this.waiting;
    this.waiting = [];
    const changed = [...this.changed.values()];
    this.changed.clear();
    const nowMs = this.options.clock.monotonic();
    const all = !this.registered || nowMs - this.sentAllMs >= this.options.settings.registerNameServerPeriod;
    try {
      if (this.options.claim?.hasEnded === true) return;
      if (all) {
        this.sentAllMs = nowMs;
        await this.register('all');
      } else if (changed.length > 0) await this.register(changed);
    } finally {
      for (const resolve of waiting) resolve();
    }
  }

  private async register(topics: readonly TopicConfig[] | 'all'): Promise<void> {
    const { address, identity, claim, logger } = this.options;
    const wasRegistered = this.registered;
    try {
      const answer = await this.send(topics);
      claim?.answered(answer);
      if (answer.code !== ResponseCode.SUCCESS) throw new OperationFailed('refused', innerRefusal(answer));
      this.registered = true;
      if (!wasRegistered) logger.log('info', 'registered', { nameServer: address, broker: identity().address });
      this.options.onAnswer(answer.body);
    } catch (error) {
      this.registered = false;
      // Logged once, not for each attempt. A refusal after an outage has a cause of its own.
      const failure = isOperationFailed(error) && error.reason === 'refused' ? 'refusal' : 'outage';
      if (this.loggedFailure !== failure && !this.stopping.signal.aborted)
        logger.log('warn', 'failed to register with a name server', { nameServer: address, error: messageOf(error) });
      this.loggedFailure = failure;
      this.retrySoon();
      return;
    }
    this.loggedFailure = undefined;
    this.retryMs = FIRST_RETRY_MS;
  }

  private async send(topics: readonly TopicConfig[] | 'all'): Promise<Answer<typeof RegisterBroker>> {
    const { client, address, settings, identity, encode, claim, clock } = this.options;
    const { clusterName, brokerName, address: brokerAddr, haAddress: haServerAddr } = identity();
    const limits = { timeoutMs: settings.registerBrokerTimeoutMills, signal: this.stopping.signal };
    await claim?.checkBefore(address, limits);
    const body = await joinInSlices(clock, encode(topics));
    const header = {
      clusterName,
      brokerName,
      brokerId: settings.brokerId,
      brokerAddr,
      haServerAddr,
      compressed: settings.compressedRegister,
      bodyCrc32: crc32(body),
      enableActingMaster: false,
    };
    // A name server does not know the broker's users, so it does not let them remove the routes of the topics that they delete.
    const removesRoutes = topics === 'all' && settings.authenticationEnabled === true && settings.brokerId === MASTER_ID;
    const ext = new Map(claim && [claim.field()]);
    if (removesRoutes) ext.set(ALL_TOPICS_FIELD, 'true');
    return client.invoke(address, RegisterBroker, header, { ...limits, body, ext });
  }

  private retrySoon(): void {
    if (this.stopping.signal.aborted || this.retryMs >= RETRY_MS) return;
    this.retry?.cancel();
    this.retry = this.options.clock.after(this.retryMs, () => this.loop.kick());
    this.retryMs *= 2;
  }
}
