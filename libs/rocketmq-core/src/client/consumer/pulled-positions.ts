import type { MessageQueue } from '../../protocol/index.js';
import type { BrokerCalls } from '../instance/calls.js';
import { pullHeader, pullOutcome, refusedPull } from './pull.js';
import { subscribe } from './subscription-table.js';

interface PulledPositionParts {
  readonly group: string;
  readonly calls: Pick<BrokerCalls, 'pull'>;
  readonly timeoutMs: number;
}

const ANY_SIZE = 0x7fffffff;

/**
 * Finds positions in a queue by pulling single messages. That needs only `Sub`, while Apache's brokers demand `Get` on the topic for the requests that
 * are made for it. Every method throws CallRefused and OperationFailed.
 */
export class PulledPositions {
  constructor(
    private readonly address: string,
    private readonly queue: MessageQueue,
    private readonly parts: PulledPositionParts,
  ) {}

  /** The offset that the next message will get. */
  async end(): Promise<number> {
    return (await this.pull(0)).maxOffset;
  }

  /** The first offset that was stored at or after `timestamp` (milliseconds since the epoch). */
  async at(timestamp: number): Promise<number> {
    let { minOffset: low, maxOffset: high } = await this.pull(0);
    while (low < high) {
      const middle = low + Math.floor((high - low) / 2);
      // A message that has expired meanwhile is older than all others.
      const { storeTimestamp = -Infinity } = await this.pull(middle);
      if (storeTimestamp < timestamp) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** When a message was stored, in milliseconds since the epoch; undefined if the queue does not have it. */
  async storeTimeAt(queueOffset: number): Promise<number | undefined> {
    return (await this.pull(queueOffset)).storeTimestamp;
  }

  private async pull(queueOffset: number) {
    const { address, queue } = this;
    const { group, calls, timeoutMs } = this.parts;
    const subscription = subscribe(queue.topic, '*', 0);
    const plan = { group, queue, queueOffset, subscription, maxMsgNums: 1, maxMsgBytes: ANY_SIZE, commitOffset: undefined, isHeld: false };
    const header = pullHeader({ ...plan, isPosted: true });
    const answer = await calls.pull(address, header, { timeoutMs });
    const outcome = pullOutcome(answer, subscription, queueOffset);
    if (outcome.kind === 'refused') throw refusedPull(address, outcome);
    const { minOffset = 0, maxOffset = 0 } = answer.header;
    return { minOffset, maxOffset, storeTimestamp: outcome.kind === 'found' ? outcome.messages[0]?.storeTimestamp : undefined };
  }
}
