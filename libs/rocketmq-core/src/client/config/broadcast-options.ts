import { homedir } from 'node:os';
import type { MessageQueue } from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';
import { inputText } from '../input-text.js';
import type { MessageModel } from './order-options.js';

/** A message that a broadcasting consumer failed to consume. It is not delivered again. */
export interface DroppedMessage {
  /** The property UNIQ_KEY, or the offset id. */
  readonly messageId: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly properties: ReadonlyMap<string, string>;
  /** The decompressed body; undefined when it cannot be decompressed. */
  readonly body: Buffer | undefined;
}

/** Settings of a consumer that concern the message model. */
export interface BroadcastOptions {
  /**
   * `CLUSTERING` (default): each message is delivered to one member of the group. `BROADCASTING`: each message is delivered to every member. Each
   * member keeps its own offsets in a file, and a message whose listener fails is not delivered again.
   */
  readonly messageModel?: MessageModel;
  /** Called for a message whose listener failed, in broadcasting mode. Its exceptions are logged. Default: the client logs a warning. */
  readonly onDropped?: (message: DroppedMessage) => void;
  /**
   * Folder for the offsets of broadcasting consumers. The file is `<folder>/<ip>@<instanceName>/<group>/offsets.json`. Default: `.rocketmq_offsets`
   * in the home folder. As Java: rocketmq.client.localOffsetStoreDir.
   */
  readonly localOffsetStoreDir?: string;
  /** Whether the start fails while another consumer with this option uses the same offsets. @internal */
  readonly locksOffsets?: boolean;
}

const models: ReadonlySet<string> = new Set<MessageModel>(['CLUSTERING', 'BROADCASTING']);

/** @throws InvalidInput */
export function broadcastSettings(options: BroadcastOptions) {
  const { messageModel = 'CLUSTERING', onDropped, localOffsetStoreDir, locksOffsets = false } = options;
  if (!models.has(messageModel)) throw new InvalidInput('messageModel', `${String(messageModel)} is not a valid message model`);
  return {
    messageModel,
    onDropped,
    locksOffsets,
    localOffsetStoreDir: inputText('localOffsetStoreDir', localOffsetStoreDir ?? `${homedir()}/.rocketmq_offsets`),
  };
}
