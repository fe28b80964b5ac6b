import type {
  DeadLetterPlace,
  ReceivedMessage,
  DeadLetter,
  DeadLetterCount,
  DeadLetterSelection,
  DeadLetterStatus,
  PeekOptions,
  RedriveFate,
  RedriveOptions,
  RedriveResult,
} from 'rocketmq-core/client';
import { PropertyName } from 'rocketmq-core/internal/protocol';
import type { Codec } from '../../topics/codec.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { ConsumerOrchestrator } from './consumer.orchestrator.js';
import { asError } from '../../common/errors.js';
import { warnIfUnconnected } from '../../connection/unconnected.js';
import { validationOf } from '../../topics/topic-codec.js';
import { selectsTagOf } from './group-coordinator.js';

/** A message in `%DLQ%<group>`, the dead-letter topic of a group. */
export interface RocketMQDeadLetter<T = unknown> extends DeadLetterStatus {
  /** The group that failed. */
  readonly group: string;
  /** The position of the message, for `from` of `peek` and for `places`. */
  readonly place: DeadLetterPlace;
  /** The id that the producer assigned, the same in every delivery. */
  readonly messageId: string;
  /** The topic that the message was first sent to, even after several redrives. Undefined when the message does not carry it. */
  readonly topic: string | undefined;
  readonly tag: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly body: Buffer;
  /** Decoded by the codec of the listener that failed, or of the connection. Undefined when `undecodable` has an error. */
  readonly payload: T | undefined;
  /** Why the body could not be decoded. */
  readonly undecodable: Error | undefined;
  /** How many deliveries failed. */
  readonly failures: number;
  /** How the last delivery ended. Undefined when it ended without an error, or in a consumer of another client. */
  readonly reason: string | undefined;
  /** When the message was sent, by the clock of the sender. */
  readonly bornAt: Date;
  /** When the message became a dead letter, by the clock of the broker. */
  readonly diedAt: Date;
  /** The id of the earlier dead letter, when this one was redriven and failed again. */
  readonly redrivenFrom: string | undefined;
  /** The message as a listener of the dead-letter topic gets it. */
  readonly message: ReceivedMessage;
}

export interface DeadLetterListOptions {
  /**
   * `own` (default): the groups of this application's listeners, including those that `role` excludes from this process. `all`: every group of the
   * cluster. Or a list of groups.
   */
  readonly groups?: 'own' | 'all' | readonly string[];
  /** Aborts the call. */
  readonly signal?: AbortSignal;
}

export interface DeadLetterPeekOptions extends PeekOptions {
  /** Default: the codec of the listener that failed, or of the connection. */
  readonly codec?: Codec;
}

export interface DeadLetterRedriveOptions<T = unknown> extends Omit<RedriveOptions, 'select' | 'onEach'> {
  /** Redrives only the messages for which this returns true. Default: all. */
  readonly select?: (letter: RocketMQDeadLetter<T>) => boolean | Promise<boolean>;
  /** Called after each message, with what happened to it. The next message waits for the returned promise. */
  readonly onEach?: (letter: RocketMQDeadLetter<T>, fate: RedriveFate) => void | Promise<void>;
  /** Decodes the payloads for `select` and `onEach`. Default: the codec of the listener that failed, or of the connection. */
  readonly codec?: Codec;
}

export interface DeadLetterDismissOptions<T = unknown> extends Omit<DeadLetterSelection, 'select'> {
  /** Only the messages for which this returns true. Default: all. */
  readonly select?: (letter: RocketMQDeadLetter<T>) => boolean | Promise<boolean>;
  /** Decodes the payloads for `select`. Default: the codec of the listener that failed, or of the connection. */
  readonly codec?: Codec;
  /** Aborts the call. */
  readonly signal?: AbortSignal;
}

/** Lists, reads, redrives and dismisses the dead letters of one connection. Errors are those of `rocketmq-core/client`. */
export class RocketMQDeadLetters {
  constructor(
    private readonly connection: RocketMQConnection,
    private readonly orchestrator: ConsumerOrchestrator,
  ) {
    if (new.target === RocketMQDeadLetters) warnIfUnconnected(connection, 'RocketMQDeadLetters');
  }

  /** Counts dead letters. The result has one row for each group, even when the group has none. */
  async list({ groups = 'own', signal }: DeadLetterListOptions = {}): Promise<readonly DeadLetterCount[]> {
    const named = groups === 'own' ? this.ownGroups() : groups;
    const letters = (await this.connection.start()).deadLetters();
    return letters.list(named === 'all' ? undefined : named, signal === undefined ? {} : { signal });
  }

  /** Reads a page of dead letters, the oldest of each broker first. They stay in the dead-letter topic. */
  async peek<T = unknown>(
    group: string,
    { codec, ...options }: DeadLetterPeekOptions = {},
  ): Promise<{ readonly letters: readonly RocketMQDeadLetter<T>[]; readonly next: DeadLetterPlace | undefined }> {
    const { letters, next } = await (await this.connection.start()).deadLetters().peek(group, options);
    return { letters: await Promise.all(letters.map((letter) => this.decode<T>(letter, codec))), next };
  }

  /**
   * Sends dead letters again, to the group that failed or to their topic; see docs/nest/dead-letters.md.
   * @throws InvalidInput; OperationFailed with reason `refused` while any process redrives the group
   */
  async redrive<T = unknown>(
    group: string,
    { codec, select, onEach, ...options }: DeadLetterRedriveOptions<T> = {},
  ): Promise<RedriveResult> {
    const letters = (await this.connection.start()).deadLetters();
    const result = await letters.redrive(group, {
      ...options,
      ...(select && { select: async (letter: DeadLetter) => select(await this.decode(letter, codec)) }),
      ...(onEach && { onEach: async (letter: DeadLetter, fate: RedriveFate) => onEach(await this.decode(letter, codec), fate) }),
    });
    if (result.ended === 'failed') this.connection.unwrap().failedSends.report('a redrive has failed', `group ${group}`, result.error);
    return result;
  }

  /** Marks pending dead letters as dismissed, so that redrives leave them out. Throws as `redrive`. @returns their number */
  async dismiss<T = unknown>(group: string, options: DeadLetterDismissOptions<T> = {}): Promise<number> {
    return (await this.connection.start()).deadLetters().dismiss(group, this.selectionOf(options));
  }

  /** Makes dismissed dead letters pending again. Throws as `redrive`. @returns their number */
  async restore<T = unknown>(group: string, options: DeadLetterDismissOptions<T> = {}): Promise<number> {
    return (await this.connection.start()).deadLetters().restore(group, this.selectionOf(options));
  }

  private selectionOf<T>({ codec, select, ...options }: DeadLetterDismissOptions<T>): DeadLetterSelection {
    return { ...options, ...(select && { select: async (letter: DeadLetter) => select(await this.decode(letter, codec)) }) };
  }

  private ownGroups(): readonly string[] {
    return [...new Set(this.orchestrator.endpoints.map(({ settings }) => settings.group))];
  }

  private async decode<T>(letter: DeadLetter, codec: Codec | undefined): Promise<RocketMQDeadLetter<T>> {
    const { group, message, originTopic, place, reason, redrivenFrom, state, stateAt } = letter;
    const { messageId, tags: tag, keys, properties, body, reconsumeTimes: failures, bornTimestamp, storeTimestamp } = message;
    return {
      group,
      place,
      state,
      stateAt,
      messageId,
      topic: originTopic,
      tag,
      keys,
      properties,
      body,
      ...(await this.payloadOf<T>(letter, codec ?? this.codecOf(letter))),
      failures,
      reason,
      bornAt: new Date(bornTimestamp),
      diedAt: new Date(storeTimestamp),
      redrivenFrom,
      message,
    };
  }

  private async payloadOf<T>({ message }: DeadLetter, codec: Codec): Promise<Pick<RocketMQDeadLetter<T>, 'payload' | 'undecodable'>> {
    try {
      return { payload: (await codec.decode(message.body, message)) as T, undecodable: undefined };
    } catch (error) {
      return { payload: undefined, undecodable: asError(error) };
    }
  }

  private codecOf({ group, message, originTopic }: DeadLetter): Codec {
    const { endpoints } = this.orchestrator;
    // The message failed in a dead-letter listener, whose topic is the dead-letter topic.
    const topic = message.properties.get(PropertyName.RETRY_TOPIC) ?? originTopic;
    const isTopic = (one: string) => this.connection.withoutNamespace(one) === topic;
    const ofTopic = endpoints.filter(({ settings }) => settings.group === group && settings.topics.some(isTopic));
    const listener = ofTopic.find((one) => selectsTagOf(one, message));
    const own = listener?.handlersOf === undefined ? listener : listener.handlersOf(message)[0];
    if (own !== undefined) return own.settings.codec ?? this.connection.codec;
    // A letter without a listener probably has the format of its topic, but the schema of another tag would drop its fields.
    const codec = ofTopic[0]?.settings.codec;
    return codec === undefined || validationOf(codec) !== undefined ? this.connection.codec : codec;
  }
}
