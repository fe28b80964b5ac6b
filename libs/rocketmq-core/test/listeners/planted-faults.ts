import { Broker } from '../../src/broker/index.js';
import { SavedLocks } from '../../src/broker/clients/saved-locks.js';
import { SavedParties } from '../../src/broker/clients/saved-parties.js';
import { OrderedPops } from '../../src/broker/pop/ordered-pops.js';
import { ResetFences } from '../../src/broker/pulling/reset-fences.js';
import { StoreIdentity } from '../../src/broker/registration/store-identity.js';
import { Succession } from '../../src/broker/registration/succession.js';
import type { SlaveRole } from '../../src/broker/roles/slave-role.js';
import { BrokerPeers } from '../../src/client/consumer/members/broker-peers.js';
import { ConcurrentDelivery } from '../../src/client/consumer/push/delivery/concurrent-delivery.js';
import { CrashGuard } from '../../src/client/consumer/push/delivery/crash-guard.js';
import { DeliveryRun } from '../../src/client/consumer/push/delivery/delivery-run.js';
import { ProcessQueue } from '../../src/client/consumer/push/delivery/process-queue.js';
import { RateLimiter } from '../../src/client/consumer/push/delivery/rate-limiter.js';
import { Forwarder } from '../../src/client/consumer/push/forwarding/forwarder.js';
import { Redelivery } from '../../src/client/consumer/push/delivery/redelivery.js';
import { RedriveRun } from '../../src/client/dead-letters/redrive-run.js';
import { ConsumerLifecycle } from '../../src/client/consumer/consumer-lifecycle.js';
import { FirstQueues } from '../../src/client/consumer/start-position.js';
import { BrokerCalls } from '../../src/client/instance/calls.js';
import { KeyQueues } from '../../src/client/instance/key-queues.js';
import { QueueRecords } from '../../src/namesrv/queue-records.js';
import { ReplyTable } from '../../src/client/producer/reply-table.js';
import { patch } from '../simulation/patch.js';
import { type Mode, type Plan, runsKeyedProducers } from './plan.js';

interface Fault {
  /** @returns a function that removes the fault */
  readonly plant: () => () => void;
  /** Spares the search the seeds that cannot show the fault. */
  readonly canShow: (plan: Plan) => boolean;
  readonly finding: RegExp;
}

const LOSS = /are lost|given up without a cause|without its listener/;
const isMixed = ({ events, isBroadcasting }: Plan) => !isBroadcasting && events.includes('canary');
const pullsRequests = ({ hasRequests, old }: Plan) => hasRequests && old.options.loadBalancing === undefined;
const isByKey = ({ old, next }: Plan) => old.mode === 'ordered by key' && next.mode === 'ordered by key';
const restartsUnder =
  (mode: Mode) =>
  ({ old, next, events, hasReplicas }: Plan) =>
    old.mode === mode && next.mode === mode && !hasReplicas && events.includes('restart during slow calls');

function forgetMembersAtRestart(): () => void {
  const undos = [
    patch(SavedParties, () => ({
      start() {
        this['saving'].start();
      },
    })),
    patch(BrokerPeers, (original) => ({
      adopt(...given: Parameters<BrokerPeers['adopt']>) {
        original['adopt'].apply(this, given);
        this['expected'].clear();
        this['settledAtMs'] = -Infinity;
      },
    })),
  ];
  return () => undos.forEach((undo) => undo());
}

function scatterDeadLetters(): () => void {
  const undos = [
    patch(Redelivery, (original) => ({
      sendToRetryTopic(...[failed, form]: Parameters<Redelivery['sendToRetryTopic']>) {
        return original['sendToRetryTopic'].call(this, failed, form, 'any');
      },
    })),
    patch(RedriveRun, (original) => ({
      async oldestOf(...[cursors]: Parameters<RedriveRun['oldestOf']>) {
        for (const cursor of cursors) {
          const next = await original['oldestOf'].call(this, [cursor]);
          if (next !== undefined) return next;
        }
        return undefined;
      },
    })),
  ];
  return () => undos.forEach((undo) => undo());
}

export const plantedFaults = {
  'dead letters go to any broker, and are resent broker by broker': {
    plant: scatterDeadLetters,
    canShow: ({ hasResend }) => hasResend,
    finding: /after a resend/,
  },
  'a message that no broker takes back uses an attempt every five seconds': {
    plant: () =>
      patch(ConcurrentDelivery, () => ({
        keep(...[processQueue, cached]: Parameters<ConcurrentDelivery['keep']>) {
          cached.localFailures += 1;
          this['parts'].clock.after(5000, () => this.submit(processQueue, [cached]));
        },
      })),
    canShow: ({ old, events, brokerCount }) => old.mode === 'unordered' && brokerCount === 1 && events.includes('restart during failures'),
    finding: /earlier than its policy allows/,
  },
  'a broker serves a request that names another broker': {
    plant: () => patch(Broker, () => ({ serviceCheck: () => ({}) })),
    canShow: ({ old, events, callMs }) => old.mode === 'unordered' && callMs > 1000 && events.includes('exchanged addresses'),
    finding: LOSS,
  },
  'a new group reads the end of an old queue after its start': {
    plant: () => patch(ConsumerLifecycle, () => ({ storeStarts: () => Promise.resolve() })),
    canShow: ({ old, hasExpiredStart, isBroadcasting }) =>
      hasExpiredStart && !isBroadcasting && old.options.consumeFromWhere === 'CONSUME_FROM_LAST_OFFSET',
    finding: LOSS,
  },
  'the list of a new broker is taken for the whole group': {
    plant: () =>
      patch(BrokerPeers, (original) => ({
        merge(_: unknown, areAllSurveyed: boolean) {
          return original.merge.call(this, [], areAllSurveyed);
        },
      })),
    canShow: (plan) => isMixed(plan) && plan.events.includes('added broker'),
    finding: LOSS,
  },
  'the members are forgotten when a broker restarts': {
    plant: forgetMembersAtRestart,
    canShow: (plan) => isMixed(plan) && plan.events.includes('broker restart'),
    finding: LOSS,
  },
  'keys follow the route while a broker is away': {
    plant: () => patch(KeyQueues, () => ({ of: () => undefined })),
    canShow: runsKeyedProducers,
    finding: /has changed its queue/,
  },
  'a new producer does not learn of a broker that is away': {
    plant: () => patch(QueueRecords, () => ({ absentQueues: () => '' })),
    canShow: runsKeyedProducers,
    finding: /has changed its queue/,
  },
  'the next owner of a queue repeats its requests': {
    plant: () => patch(ReplyTable, () => ({ confirms: () => true })),
    canShow: (plan) => pullsRequests(plan) && plan.events.includes('canary'),
    finding: /request \d+ is repeated/,
  },
  'a stopping member keeps its queues during a slow request': {
    plant: () => patch(ConcurrentDelivery, () => ({ detachRequests: () => new Promise<void>(() => undefined) })),
    canShow: (plan) => pullsRequests(plan) && plan.events.includes('deployment'),
    finding: /waits although a member is free/,
  },
  'every suspect of a crash runs alone': {
    plant: () =>
      patch(CrashGuard, (original) => ({
        search(...[run, limits]: Parameters<CrashGuard['search']>) {
          return original['search'].call(
            this,
            run,
            limits.map(() => 1),
          );
        },
      })),
    canShow: ({ events, batchSize, callMs, span, rateLimit }) =>
      events.includes('three crashes under a backlog') && batchSize > 4 && callMs > 1000 && span > 100 && rateLimit === undefined,
    finding: /not drained/,
  },
  'a new queue is read from its end': {
    plant: () => patch(FirstQueues, () => ({ appearedAfter: () => undefined })),
    canShow: ({ events, isBroadcasting }) => isBroadcasting && events.includes('added broker'),
    finding: LOSS,
  },
  'any number of messages can repeat behind a failing key': {
    plant: () =>
      patch(ProcessQueue, () => ({
        get replayCount() {
          return 0;
        },
      })),
    canShow: (plan) => isByKey(plan) && plan.span < 100 && plan.events.includes('failing key'),
    finding: /can be repeated/,
  },
  'a forwarded message waits for all keys': {
    plant: () =>
      patch(Forwarder, (original) => ({
        deliver(...[messages]: Parameters<Forwarder['deliver']>) {
          if (this['parts'].order === 'key') Object.assign(this['parts'], { order: 'queue' });
          original.deliver.call(this, messages);
        },
      })),
    canShow: (plan) => isMixed(plan) && isByKey(plan),
    finding: /holds up other keys/,
  },
  'a reported call counts for the rate limit before it begins': {
    plant: () => patch(RateLimiter, () => ({ reserve: () => () => undefined })),
    canShow: ({ events, rateLimit }) => rateLimit !== undefined && events.includes('three crashes under a backlog'),
    finding: /exceeds its rate limit/,
  },
  'a broker forgets its queue locks when it restarts': {
    plant: () => patch(SavedLocks, () => ({ start: () => undefined })),
    canShow: restartsUnder('ordered by queue'),
    finding: /has two owners/,
  },
  'a broker hands out a popped queue again right after a crash': {
    plant: () => patch(OrderedPops, () => ({ start: () => undefined })),
    canShow: restartsUnder('sharing messages in order'),
    finding: /has two owners/,
  },
  'a transactional send does not wait for its commit': {
    plant: () =>
      patch(BrokerCalls, (original) => ({
        endTransaction(...[address, header]: Parameters<BrokerCalls['endTransaction']>) {
          return original.endTransaction.call(this, address, header);
        },
      })),
    canShow: ({ order, hasReplicas }) => order !== 'none' && !hasReplicas,
    finding: /transactional.*(is overtaken|has the last call)/,
  },
  'a call that returns on its signal consumes its message': {
    plant: () =>
      patch(DeliveryRun, () => ({
        get stopReason() {
          return undefined;
        },
      })),
    canShow: ({ heedsSignal, events }) => heedsSignal && events.includes('slow calls'),
    finding: LOSS,
  },
  'an abandoned pull takes a reset after a rebalance': {
    plant: () =>
      patch(ResetFences, () => ({
        notify: () => undefined,
        noteAnnounced(...[, position]: Parameters<ResetFences['noteAnnounced']>) {
          this['options'].offsets.takeReset(position);
        },
      })),
    canShow: ({ old, events }) =>
      old.mode === 'unordered' && events.includes('reset') && !events.some((name) => /restart|kill|crash/.test(name)),
    finding: /not repeated after a reset/,
  },
  'a promoted slave stops copying while it waits for its name': {
    plant: () =>
      patch(Succession, (original) => ({
        start() {
          void (this['parts'].role as SlaveRole)['link']?.stop();
          original.start.call(this);
        },
        masterLeft() {
          this['takeOver']();
        },
      })),
    canShow: ({ replacement }) => replacement === 'early promotion',
    finding: LOSS,
  },
  'a copy of a store passes for its original': {
    plant: () => patch(StoreIdentity, () => ({ recordStart: () => Promise.resolve() })),
    canShow: ({ replacement }) => replacement === 'copy of the store',
    finding: LOSS,
  },
} satisfies Record<string, Fault>;

export type PlantedFault = keyof typeof plantedFaults;
