// What the listeners need from RocketMQDatabaseModule, which they must not import.
import type { ReceivedMessage } from 'rocketmq-core/client';
import type { ListenerSettings } from './listener-options.js';

/** The schedule of one listener in this process. The methods that return a result throw the errors of the database. */
export interface RunningSchedule {
  /** Tells it from the schedules with its topic in other namespaces, clusters and tests. It is known once `admits` has resolved. */
  readonly scope: string;
  readonly problems: readonly string[];
  /** Whether the message is a tick of another schedule, or one from before the first start of the group. */
  skips(message: ReceivedMessage): Promise<boolean>;
  /** The opposite of `skips`, for a delivery. It passes on the tick of another service that uses the same name in `@Scheduled`. */
  admits(message: ReceivedMessage): Promise<boolean>;
  /** For `@Scheduled`: whether a call for another message has begun since this one was sent. */
  isCovered(message: ReceivedMessage): Promise<boolean>;
  /** For `@Scheduled`: records the call, which then stands for all ticks so far. */
  beginCall(message: ReceivedMessage): Promise<void>;
  /** Like `beginCall`, but only the returned function writes the record. That function never rejects. */
  deferCall(message: ReceivedMessage): Promise<() => Promise<void>>;
  /** Does nothing unless a call has begun for the message. Never rejects. */
  endCall(message: ReceivedMessage, failure: string | undefined): Promise<void>;
}

export interface ListenerSchedules {
  /** @param isRunning whether the listener is consuming in this process @throws ListenerConfigurationError */
  add(listener: ListenerSettings, isRunning: () => boolean): Promise<void>;
  remove(listener: ListenerSettings): void;
  of(listener: ListenerSettings): RunningSchedule | undefined;
  /** Finds out which brokers these listeners reach, and whether their group is new, which its offsets show only until it starts. Never rejects. */
  beforeStart(listeners: readonly ListenerSettings[]): Promise<void>;
}
