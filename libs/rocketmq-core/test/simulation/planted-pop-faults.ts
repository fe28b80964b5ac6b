import { RedeliveryLoop } from '../../src/broker/pop/redelivery-loop.js';
import { LeaseKeeper } from '../../src/broker/pop/lease-keeper.js';
import { PopAttempt } from '../../src/broker/pop/pop-attempt.js';
import { PopSources } from '../../src/broker/pop/pop-sources.js';
import { OffsetTable } from '../../src/broker/offsets/offset-table.js';
import { PopQueueState, type Lease } from '../../src/broker/offsets/pop-queue-state.js';
import type { QueuePosition } from '../../src/broker/offsets/queue-position.js';
import { isRetryTopic } from '../../src/protocol/index.js';
import { patch } from './patch.js';

/** Mistakes in POP consumption that the simulation must find. */
export const plantedPopFaults = {
  'a group that pops commits its cursor': () =>
    patch(OffsetTable, () => ({
      commitFloor({ key, position, cursor }: PopQueueState) {
        this['set'](key, position.queueId, cursor);
      },
    })),
  'a lease ends before its copy is confirmed': () =>
    patch(RedeliveryLoop, (original) => ({
      add(lease: Lease) {
        original.add.call(this, lease);
        if (lease.state === 'copying') lease.row.end(lease);
      },
    })),
  'a retry queue is popped from its end': () =>
    patch(PopSources, (original) => ({
      open(position: QueuePosition) {
        const { offsets, store } = this['options'];
        if (isRetryTopic(position.topic)) offsets.commit(position, store.maxQueueOffset(position.topic, position.queueId));
        original['open'].call(this, position);
      },
    })),
  'an ordered queue delivers while it has leases': () =>
    patch(PopQueueState, () => ({
      get hasTakenLeases() {
        return false;
      },
    })),
  'a popped message never becomes a dead letter': () =>
    patch(PopAttempt, () => ({ withoutDeadLetters: (deliveries: unknown) => deliveries })),
  'a new master lets the leases of its predecessor run for ever': () => patch(LeaseKeeper, () => ({ restored: () => undefined })),
} satisfies Record<string, () => () => void>;
