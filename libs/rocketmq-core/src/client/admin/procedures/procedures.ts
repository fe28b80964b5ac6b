import { doubleQueues } from './double-queues.js';
import { drain, type DrainOptions } from './drain.js';
import { shrink, type ShrinkOptions } from './shrink.js';
import type { ProcedureParts } from './procedure-parts.js';
import type { ProcedureOptions } from './waiting.js';

/**
 * Changes of a running cluster that take several steps, with waiting times in between. Each method resolves after its last step, and throws
 * InvalidInput, CallRefused and OperationFailed. After an error or an abort it can be called again.
 */
export class Procedures {
  constructor(private readonly parts: ProcedureParts) {}

  /**
   * Removes queues from a topic without losing messages. Keys move to other queues: the order of a key holds only among messages that are sent later.
   */
  shrink(topic: string, options: ShrinkOptions): Promise<void> {
    return shrink(this.parts, topic, options);
  }

  /** Doubles the queues of a topic while it is in use, and keeps the order of every key. */
  doubleQueues(topic: string, options: ProcedureOptions = {}): Promise<void> {
    return doubleQueues(this.parts, topic, options);
  }

  /** Empties a broker, so that it can be stopped. */
  drain(brokerName: string, options: DrainOptions = {}): Promise<void> {
    return drain(this.parts, brokerName, options);
  }
}
