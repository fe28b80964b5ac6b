import { isRequestRejected } from '../base/index.js';
import { type Clock, type Logger, Loop } from '../runtime/index.js';
import type { Coordinator } from './coordinator.js';
import type { RaftLoop } from './group/raft-loop.js';
import type { ReplicaSets } from './group/state-file.js';
import type { HeartbeatTable } from './sets/heartbeat-table.js';

export interface ElectionLoopOptions {
  readonly coordinator: Pick<Coordinator, 'electAll'>;
  readonly register: Pick<RaftLoop<ReplicaSets>, 'isLeading' | 'local'>;
  readonly heartbeats: HeartbeatTable;
  readonly periodMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A run that is late by this much shows that the process was suspended, with heartbeats unread in its sockets. */
const SUSPENDED_MS = 1000;

/** Replaces dead masters. */
export function electionLoop({ coordinator, register, heartbeats, periodMs, clock, logger }: ElectionLoopOptions): Loop {
  let lastRunMs = clock.monotonic();
  const run = async () => {
    const nowMs = clock.monotonic();
    if (nowMs - lastRunMs > periodMs + SUSPENDED_MS) heartbeats.resumed(nowMs);
    lastRunMs = nowMs;
    heartbeats.prune(({ brokerName, brokerId }) => register.local.value.get(brokerName)?.replicas.has(brokerId) === true, nowMs);
    try {
      if (register.isLeading) await coordinator.electAll();
    } catch (error) {
      // The lead was lost meanwhile, and the next leader elects.
      if (!isRequestRejected(error)) throw error;
    }
  };
  return new Loop({ name: 'search for silent masters', clock, logger, periodMs, run });
}
