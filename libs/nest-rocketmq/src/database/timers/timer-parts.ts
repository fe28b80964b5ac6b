import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { clientLogger } from '../../telemetry/core-logger.js';
import type { Destinations } from '../outbox/destinations.js';
import type { JoinedSends } from '../outbox/joined-sends.js';
import { ClockRepair } from './clock-repair.js';
import { DueTimers } from './due-timers.js';
import { prefixOf, TestTimers, TickMerger } from './test-timers.js';
import type { TimerStore } from './timer-store.js';

/** What named timers and schedules get from a backend. */
export interface TimerParts {
  readonly store: TimerStore;
  readonly due: DueTimers;
  readonly sends: JoinedSends;
  readonly destinations: Destinations;
  /** Begins the name of each row. It is the namespace, which a test precedes with its own prefix. */
  readonly scope: string;
  readonly merger: TickMerger;
}

/** A failed cleanup is left to the next test. */
function cleanupOf(store: TestTimers) {
  let done: Promise<void> | undefined;
  return {
    start() {
      if (store.isRequired && store.obstacle === undefined) done = store.deleteLeftovers().catch(() => undefined);
    },
    stop: async () => done,
  };
}

export function timerParts(connection: RocketMQConnection, given: TimerStore, sends: JoinedSends, destinations: Destinations): TimerParts {
  const { clock, stores } = connection;
  const { testRun } = connection.options;
  const logger = clientLogger('RocketMQTimers', connection.log);
  // A store in memory has no other users.
  const ofTest = testRun !== undefined && given.firstDueAt === undefined ? new TestTimers(given, testRun) : undefined;
  const store = ofTest ?? given;
  const merger = new TickMerger(testRun, clock);
  const due = new DueTimers(store, { destinations, clock, logger, merger, marksClock: testRun === undefined });
  if (testRun === undefined) stores.addTask(new ClockRepair(store, { clock, logger, shutdown: stores.shutdown }, due.expect).loop);
  if (ofTest !== undefined) stores.addTask(cleanupOf(ofTest));
  return { store, sends, destinations, due, merger, scope: prefixOf(ofTest && testRun) + destinations.namespace };
}
