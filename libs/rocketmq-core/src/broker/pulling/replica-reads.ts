import { readInt64 } from '../../base/index.js';
import { MASTER_ID, RecordPosition, type SubscriptionGroupConfig } from '../../protocol/index.js';
import type { GetOutcome, MessageStore } from '../../store/index.js';

export interface BrokerChoiceOptions {
  readonly store: Pick<MessageStore, 'maxPhysicalOffset'>;
  /** Whether this broker is a slave, or has one in sync. */
  readonly hasSlave: () => boolean;
  /** Bytes. */
  readonly memoryTotal: number;
  readonly config: { readonly slaveReadEnable: boolean; readonly accessMessageInMemoryMaxRatio: number };
}

/** @returns the id of the broker for the next pull */
export type BrokerChoice = (outcome: GetOutcome, group: SubscriptionGroupConfig) => number;

/** Consumers that read behind the page cache go to a slave, the others to the master. As Java: GetMessageResult.suggestPullingFromSlave. */
export function brokerChoice({ store, hasSlave, memoryTotal, config }: BrokerChoiceOptions): BrokerChoice {
  return ({ records, nextBeginOffset, maxOffset }, group) => {
    const record = records[0];
    if (record === undefined || nextBeginOffset >= maxOffset || !config.slaveReadEnable) return MASTER_ID;
    const lagBytes = store.maxPhysicalOffset - readInt64(record, RecordPosition.physicalOffset);
    const isSlow = lagBytes > (memoryTotal * config.accessMessageInMemoryMaxRatio) / 100;
    return isSlow && hasSlave() ? group.whichBrokerWhenConsumeSlowly : MASTER_ID;
  };
}

/**
 * A slave may lack messages at either end of a queue. It never corrects an offset there, which would make the group repeat or skip messages that
 * the master has. As Java: offsetCheckInSlave=false.
 */
export function withoutCorrection(outcome: GetOutcome, queueOffset: number): GetOutcome {
  const isInQueue = queueOffset >= outcome.minOffset && queueOffset < outcome.maxOffset;
  return isInQueue ? outcome : { ...outcome, status: 'offset-found-null', nextBeginOffset: queueOffset };
}
