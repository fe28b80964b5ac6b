import { PendingMessages } from '../../src/broker/retention/pending-messages.js';
import { WaitingMessages } from '../../src/broker/retention/waiting-messages.js';
import { InheritedLocks } from '../../src/broker/clients/inherited-locks.js';
import { TimerDequeue } from '../../src/broker/delay/timer-dequeue.js';
import { TimerEnqueue } from '../../src/broker/delay/timer-enqueue.js';
import { TimerLoop } from '../../src/broker/delay/timer-loop.js';
import { GroupPositions } from '../../src/broker/pulling/group-positions.js';
import { BootFile } from '../../src/broker/replicas/boot-file.js';
import { LockCopy } from '../../src/broker/replicas/lock-copy.js';
import { LogStartReader } from '../../src/broker/replicas/log-start.js';
import { InSyncTracker } from '../../src/broker/replicas/in-sync-tracker.js';
import { MasterRole } from '../../src/broker/roles/master-role.js';
import { TableCopyLoop } from '../../src/broker/roles/sync/table-copy-loop.js';
import { OffsetTable, positionsOf } from '../../src/broker/offsets/offset-table.js';
import { HALVES, OPS } from '../../src/broker/transactions/half-check.js';
import { Transactions } from '../../src/broker/transactions/transactions.js';
import { StateFile } from '../../src/controller/group/state-file.js';
import { HeartbeatTable } from '../../src/controller/sets/heartbeat-table.js';
import { TIMER_TOPIC } from '../../src/protocol/index.js';
import { LogAlignment } from '../../src/replication/log-alignment.js';
import type { TimerProgress } from '../../src/store/index.js';
import { ConfirmGate } from '../../src/store/replica/confirm-gate.js';
import { QueueStarts, type QueueStart } from '../../src/store/replica/queue-starts.js';
import { OwedGuard } from '../../src/store/retention/owed-guard.js';
import { RetentionLoop } from '../../src/store/retention/retention-loop.js';
import { StoreParts } from '../../src/store/store-parts.js';
import { TimerFiles } from '../../src/store/timer/timer-files.js';
import { ailmentOf } from './ailments.js';
import { patch } from './patch.js';
import { ailmentNeededBy, plantedHealthFaults } from './planted-health-faults.js';
import { plantedPopFaults } from './planted-pop-faults.js';
import { profileOf } from './simulation.js';
import type { Profile } from './workload.js';

const plantedLockFaults = {
  'a new master knows no queue locks': () => {
    const restores = [
      patch(LockCopy, () => ({ connected: () => undefined })),
      patch(InheritedLocks, () => ({ areCompleteFor: () => true })),
    ];
    return () => restores.forEach((restore) => restore());
  },
  'a master that may lack queue locks grants them at once': () => patch(InheritedLocks, () => ({ areCompleteFor: () => true })),
};

/** Mistakes that the simulation must find. Each changes classes of the product in the process that runs it. */
export const plantedFaults = {
  'a master answers without its slaves': () => patch(ConfirmGate, () => ({ admit: (_: unknown, done: unknown) => done })),
  'unconfirmed records are readable': () =>
    patch(ConfirmGate, (original) => ({
      release() {
        original.release.call(this, Infinity);
      },
    })),
  'replicas count bytes before their sync': () =>
    patch(StoreParts, () => ({
      get durableOffset() {
        return this.log.written;
      },
    })),
  'a slave keeps the tail that its master lacks': () =>
    patch(LogAlignment, () => ({
      cutFor: () => Promise.resolve(),
      get request() {
        return this['options'].store.maxPhysicalOffset;
      },
    })),
  'a slave leaves the set without the controller': () =>
    patch(InSyncTracker, (original) => ({
      propose() {
        const proposal = original.propose.call(this);
        if (proposal !== undefined) this['awaited'] = this['awaited'].filter((id) => proposal.syncStateSet.includes(id));
        return proposal;
      },
    })),
  'a slave joins before it has caught up': () =>
    patch(InSyncTracker, (original) => ({
      propose() {
        const confirmed = this['confirmed'];
        this['confirmed'] = 0;
        const proposal = original.propose.call(this);
        this['confirmed'] = confirmed;
        return proposal;
      },
    })),
  'a proposed slave does not count yet': () => patch(InSyncTracker, () => ({ proposedSlaves: () => [] })),
  'a stalled slave stays in the set': () => patch(InSyncTracker, () => ({ keepsUp: () => true })),
  'an election leaves only its winner in the set': () =>
    patch(HeartbeatTable, (original) => ({
      beat(...[key, heartbeat, ...rest]: Parameters<HeartbeatTable['beat']>) {
        original.beat.call(this, key, { ...heartbeat, claimsSet: false }, ...rest);
      },
    })),
  'the controllers do not know how far the log was confirmed': () =>
    patch(HeartbeatTable, (original) => ({
      beat(...[key, heartbeat, ...rest]: Parameters<HeartbeatTable['beat']>) {
        original.beat.call(this, key, { ...heartbeat, confirmOffset: 0 }, ...rest);
      },
    })),
  'a replica stands for election after it lost unsynced bytes': () => patch(BootFile, () => ({ load: () => undefined })),
  'a controller does not save its state': () =>
    patch(StateFile, (original) => ({
      save(state: Parameters<StateFile['save']>[0]) {
        return state.term === 0 ? original.save.call(this, state) : Promise.resolve();
      },
    })),
  'a slave leaves waiting messages out of its timer': () =>
    patch(TimerEnqueue, () => ({
      follow({ queueOffset }: TimerProgress) {
        this.queueOffset = queueOffset;
        return Promise.resolve();
      },
    })),
  'a new master skips the open transactions': () =>
    patch(Transactions, (original) => ({
      start() {
        const { offsets, store } = this['options'];
        for (const queue of [HALVES, OPS]) offsets.commit(queue, store.nextQueueOffset(queue.topic, 0));
        original.start.call(this);
      },
    })),
  'the timer passes a tick before the messages that roll into it': () =>
    patch(TimerDequeue, (original) => ({
      async run(...parameters: Parameters<TimerDequeue['run']>) {
        while ((await original.run.apply(this, parameters)) === 'rolled');
        return 'ended';
      },
    })),
  'a slave keeps the offsets of a deleted topic': () => {
    const restores = [
      patch(TableCopyLoop, () => ({ beforeDeletion: () => Promise.resolve() })),
      // Otherwise the copy for the marker of the deletion removes them.
      patch(OffsetTable, (original) => ({
        replace(...parameters: Parameters<OffsetTable['replace']>) {
          const kept = [...positionsOf(this.snapshot())];
          original.replace.apply(this, parameters);
          for (const [position, offset] of kept) if (offset > this.query(position)) this.commit(position, offset);
        },
      })),
    ];
    return () => restores.forEach((restore) => restore());
  },
  'a master answers a change without its slaves': () => patch(MasterRole, () => ({ confirmChange: () => Promise.resolve(undefined) })),
  'a new replica lacks the ends of expired queues': () => patch(QueueStarts, () => ({ isNeeded: () => false })),
  'the timer skips to the end of a queue that has started again': () => {
    const restores = [
      patch(QueueStarts, (original) => ({
        isNeeded(start: QueueStart) {
          return start.topic !== TIMER_TOPIC && original.isNeeded.call(this, start);
        },
      })),
      patch(TimerEnqueue, () => ({
        fitPosition: () => false,
        moveIntoQueue() {
          this.queueOffset = Math.min(this.queueOffset, this['options'].store.maxQueueOffset(TIMER_TOPIC, 0));
        },
      })),
    ];
    return () => restores.forEach((restore) => restore());
  },
  'a consumer keeps its offset in a deleted topic': () =>
    patch(GroupPositions, () => ({ hasMissedDeletion: () => false, hasPredecessor: () => false })),
  'retention deletes unconfirmed records': () =>
    patch(RetentionLoop, () => ({
      mayDropFirst() {
        return this['options'].log.segments.segments.length > 1;
      },
    })),
  'retention deletes a timer message that waits': () => patch(OwedGuard, () => ({ holds: () => Promise.resolve(false) })),
  'retention deletes a pending dead letter': () => patch(PendingMessages, () => ({ expiringQueues: () => Promise.resolve([]) })),
  'a dead letter is deleted before its copy is stored': () => patch(PendingMessages, () => ({ owed: () => [] })),
  'retention deletes a backlog although the disk has room': () => patch(WaitingMessages, () => ({ keeps: () => Promise.resolve(false) })),
  ...plantedLockFaults,
  ...plantedPopFaults,
  ...plantedHealthFaults,
  'a timer wheel is trusted although it was copied before its checkpoint': () => patch(TimerFiles, () => ({ fitsCheckpoint: () => true })),
  'a replica does not report that it lacks the start of the log': () =>
    patch(LogStartReader, () => ({ read: () => ({ minOffset: 0, startsLate: false }) })),
  'the timer skips the ticks over which the clock has jumped': () =>
    patch(TimerLoop, (original) => ({
      followClock() {
        const originMs = this['originMs'];
        original['followClock'].call(this);
        if (this['originMs'] > originMs + 1000) this['dequeue'].readTimeMs = this['writeTimeMs'];
      },
    })),
} satisfies Record<string, () => () => void>;

export type PlantedFault = keyof typeof plantedFaults;

/** The faults that only some clients meet, besides those of locks, POP and health. */
const profilesNeededBy: Partial<Record<PlantedFault, readonly Profile[]>> = {
  'a slave leaves waiting messages out of its timer': ['deferring'],
  'a new master skips the open transactions': ['deferring'],
  'the timer passes a tick before the messages that roll into it': ['deferring', 'aging'],
  'a slave keeps the offsets of a deleted topic': ['recreating'],
  'a master answers a change without its slaves': ['changing'],
  'a new replica lacks the ends of expired queues': ['aging'],
  'the timer skips to the end of a queue that has started again': ['aging'],
  'a consumer keeps its offset in a deleted topic': ['aging'],
  'retention deletes unconfirmed records': ['expiring'],
  'retention deletes a timer message that waits': ['owing'],
  'retention deletes a pending dead letter': ['keeping'],
  'a dead letter is deleted before its copy is stored': ['keeping'],
  'retention deletes a backlog although the disk has room': ['keeping'],
  'a timer wheel is trusted although it was copied before its checkpoint': ['deferring'],
  'a replica does not report that it lacks the start of the log': ['plain'],
  'the timer skips the ticks over which the clock has jumped': ['deferring'],
};

/** A search for a fault leaves out the seeds whose clients cannot meet it. */
export function canFind(seed: number, fault: PlantedFault): boolean {
  const profile = profileOf(seed);
  if (fault in plantedHealthFaults) return profile === 'ailing' && ailmentOf(seed) === ailmentNeededBy[fault];
  if (fault in plantedLockFaults) return profile === 'ordering';
  if (fault in plantedPopFaults) return profile === 'popping';
  return profilesNeededBy[fault]?.includes(profile) ?? profile !== 'ailing';
}
