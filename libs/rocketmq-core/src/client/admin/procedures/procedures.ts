import type { BrokerAddress } from '../cluster-result.js';
import { parseSwitches } from '../../config/ranges.js';
import type { AdminCallLimits } from '../admin-call.js';
import type { KeyMove, QueueChange } from '../queue-change.js';
import { addBroker } from './brokers/add-broker.js';
import type { BrokerTools } from './brokers/broker-tools.js';
import type { BrokerChange, BrokerChangeOptions } from './brokers/carry-over.js';
import { drain } from './brokers/drain.js';
import { forgetBroker } from './brokers/forget-broker.js';
import type { DrainOptions } from './brokers/remaining-messages.js';
import { moveLetters } from './brokers/move-dead-letters.js';
import { type BrokerRemoval, removeBroker, type RemoveBrokerOptions } from './brokers/remove-broker.js';
import { doubleQueues } from './double-queues.js';
import { keyMoves } from './key-moves.js';
import { shrink, type ShrinkOptions } from './shrink.js';
import type { ProcedureParts } from './procedure-parts.js';
import type { ProcedureOptions } from './waiting.js';

const SWITCHES = ['dryRun', 'moveKeys', 'leaveTimers', 'leaveTransactions', 'leaveDeadLetters', 'leaveUnread'];

/**
 * Changes of a running cluster that take several steps, with waiting times in between. Each method resolves after its last step, and throws
 * InvalidInput, CallRefused and OperationFailed. After an error or an abort it can be called again.
 */
export class Procedures {
  constructor(
    private readonly parts: ProcedureParts,
    private readonly tools: () => BrokerTools,
  ) {}

  /**
   * Removes queues from a topic without losing messages. Keys move to other queues: the order of a key holds only among messages that are sent later.
   */
  shrink(topic: string, options: ShrinkOptions): Promise<void> {
    return shrink({ ...this.parts, delayedCount: this.tools().delayedCount }, topic, options);
  }

  /** Gives the pending dead letters of a group on one broker to another group. Both names are those in the cluster. @internal */
  moveLetters(broker: BrokerAddress, from: string, to: string, options: ProcedureOptions): Promise<number> {
    return moveLetters(this.tools(), { source: { ...broker, group: from }, target: { ...broker, group: to } }, options);
  }

  /** Doubles the queues of a topic while it is in use, and keeps the order of every key. A topic on several brokers must be idle. */
  doubleQueues(topic: string, options: ProcedureOptions = {}): Promise<void> {
    return doubleQueues({ ...this.parts, keyMoves: this.keyMoves.bind(this) }, topic, options);
  }

  /** Empties a broker, so that it can be stopped. */
  async drain(brokerName: string, options: DrainOptions = {}): Promise<void> {
    return drain(this.tools(), brokerName, parseSwitches(options, SWITCHES));
  }

  /** Gives a running broker or replica set the users, groups and topics of its cluster. Also reopens one that was drained or removed. */
  async addBroker(brokerName: string, options: BrokerChangeOptions = {}): Promise<BrokerChange> {
    return addBroker(this.tools(), brokerName, parseSwitches(options, SWITCHES));
  }

  /** Drains a broker or replica set for good. Another one gets its dead letters, and the topics, groups and users that would be lost. */
  async removeBroker(brokerName: string, options: RemoveBrokerOptions = {}): Promise<BrokerRemoval> {
    return removeBroker(this.tools(), brokerName, parseSwitches(options, SWITCHES));
  }

  /** Declares that a broker that is not running will never return, so that its sharding keys move to the other brokers. */
  async forgetBroker(brokerName: string, options: AdminCallLimits & Pick<BrokerChangeOptions, 'dryRun'> = {}): Promise<void> {
    return forgetBroker(this.tools(), brokerName, parseSwitches(options, SWITCHES));
  }

  /** Finds the ordered topics whose sharding keys these changes would move. @internal */
  async keyMoves(changes: readonly QueueChange[], limits: AdminCallLimits = {}): Promise<readonly KeyMove[]> {
    const inCluster = changes.map((change) => ({ ...change, topic: this.parts.nameInCluster(change.topic) }));
    return keyMoves(this.tools(), inCluster, limits);
  }
}
