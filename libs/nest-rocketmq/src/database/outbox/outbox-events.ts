import { EventEmitter } from 'node:events';
import type { WaitingRanges } from './outbox-store.js';

interface Events {
  /** Messages have been added in a transaction whose commit cannot be observed. */
  append: [];
  /** Messages have been committed. */
  commit: [];
  /** Sends outside transactions have been waiting for these rows. */
  wait: [WaitingRanges];
  /** The relay has committed the results of a batch. Only waiting sends listen to this event. */
  batch: [];
}

/** Connects an outbox, its relay and the sends that wait for it within one process. */
export class OutboxEvents extends EventEmitter<Events> {
  /** Whether a send waits for the relay. Its caller may hold a connection of the pool meanwhile. */
  get isAwaited(): boolean {
    return this.listenerCount('batch') > 0;
  }
}
