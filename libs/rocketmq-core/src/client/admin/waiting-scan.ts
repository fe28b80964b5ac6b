import { PropertyName } from '../../protocol/index.js';
import { topicName } from '../input-text.js';
import type { ReceivedMessage } from '../message-types.js';
import type { AdminCall } from './admin-call.js';
import { type BrokerAddress } from './cluster-result.js';
import { type MessagePage, MessageScan, type ScanOptions, type ScanRange } from './message-scan.js';
import type { StoreReader } from './store-reader.js';

export interface WaitingOptions extends ScanOptions {
  /** Only messages that were sent to this topic. */
  readonly topic?: string | undefined;
}

/** The topic that a delayed message or a half message was sent to. */
export const destinationOf = (message: ReceivedMessage): string => message.properties.get(PropertyName.REAL_TOPIC) ?? message.topic;

/** Scans system topics in which brokers hold messages back. @throws InvalidInput, OperationFailed */
export async function scanWaiting<T>(
  call: AdminCall,
  store: StoreReader,
  options: WaitingOptions,
  rangesAt: (broker: BrokerAddress) => Promise<readonly ScanRange<T>[]>,
): Promise<MessagePage<T>> {
  const scan = new MessageScan<T>(store, options);
  const topic = options.topic === undefined ? undefined : call.nameInCluster(topicName('topic', options.topic));
  const ofTopic = (range: ScanRange<T>): ScanRange<T> => ({
    ...range,
    select: (message) => (topic === undefined || destinationOf(message) === topic ? range.select(message) : undefined),
  });
  return scan.run(await call.across({}, options, async (broker) => (await rangesAt(broker)).map(ofTopic)));
}
