import type { Answer } from 'rocketmq-core/internal/remoting';
import { countdown, sleep } from 'rocketmq-core/internal/runtime';
import { poppedMessages } from 'rocketmq-core/internal/client';
import {
  FROM_GRPC_CLIENT,
  Notification,
  PopMessage,
  ResponseCode,
  type MessageExt,
  type SubscriptionData,
} from 'rocketmq-core/internal/protocol';
import { type BrokerLink, type LinkParts, oneAttempt, type Patience } from '../cluster/broker-link.js';
import type { TopicRoute } from '../cluster/topic-route.js';
import type { Receipt } from '../messages/handles.js';
import { Code } from '../wire/enums.js';
import { refuse, succeeded } from '../wire/status.js';
import type { Leases } from './leases.js';

/** As Java: ConsumeInitMode.MIN. Apache's proxy sends MAX, with which a new group silently skips the messages of an old topic. */
const START_AT_FIRST = 0;
const ANY_QUEUE = -1;
/** Between two looks at a topic that does not exist yet, or at a broker that holds no request. */
const PAUSE_MS = 200;
/** A wait is cut into parts of this length, so that it follows a set whose master has frozen. */
const HOLD_MS_MAX = 5000;
/** For a broker, beyond the time that it may hold a request. */
const ANSWER_MS = 3000;
/** Within this time, every gateway has seen an added broker and announced its consumers there. An earlier POP with a filter could skip their messages. */
const JOINING_MS = 6000;

export interface Wanted {
  readonly group: string;
  readonly subscription: SubscriptionData;
  readonly brokerName: string;
  /** A push consumer has a call for each broker. A simple consumer has one, and would wait at the wrong broker. */
  readonly isAnyBroker: boolean;
  readonly isOrdered: boolean;
  readonly attemptId: string | undefined;
  readonly count: number;
  readonly invisibleMs: number;
}

export interface Popped {
  readonly stored: MessageExt;
  readonly receipt: Receipt;
  /** From 1. */
  readonly attempt: number;
  /** The failures in this group. Outside a retry topic, the count in a record stems from another group, as in a dead letter. */
  readonly failureCount: number;
}

/** @throws Refusal */
function poppedIn(answer: Answer<typeof PopMessage>, { group, subscription: { topic } }: Wanted, brokerName: string): Popped[] {
  if (answer.code === ResponseCode.POLLING_TIMEOUT || answer.code === ResponseCode.PULL_NOT_FOUND) return [];
  return poppedMessages(succeeded(answer), { topic, brokerName, namespace: undefined }).map(({ message, handle, earlierCount }) => ({
    stored: message,
    receipt: { group, topic, handle, physicalOffset: message.physicalOffset },
    attempt: message.reconsumeTimes + earlierCount + 1,
    failureCount: (handle.retryFlag === 0 ? 0 : message.reconsumeTimes) + earlierCount,
  }));
}

function selectionOf({ group, subscription, isOrdered, attemptId }: Wanted, pollTime: number) {
  const { topic, subString: exp, expressionType: expType } = subscription;
  return { consumerGroup: group, topic, queueId: ANY_QUEUE, pollTime, bornTime: 0, exp, expType, order: isOrdered, attemptId };
}

/** Waits at the brokers for the messages of one client. */
export class Polling {
  /** Calls share a held notification, because one at a quiet broker outlives many calls that another broker serves. */
  private readonly notifications = new Map<string, Set<() => void>>();
  /** The newest running call for each attempt id. */
  private readonly attempts = new Map<string, Promise<void>>();

  constructor(
    private readonly link: BrokerLink,
    private readonly leases: Leases,
    private readonly parts: LinkParts,
  ) {}

  /**
   * Runs the ordered calls that share an attempt id one after the other. The broker gives them the same messages, so a cancelled call would
   * otherwise hand back what its repetition has delivered.
   */
  inTurn({ isOrdered, attemptId }: Wanted, receive: () => Promise<void>): Promise<void> {
    if (!isOrdered || attemptId === undefined) return receive();
    const running = this.attempts.get(attemptId)?.then(receive, receive) ?? receive();
    this.attempts.set(attemptId, running);
    return running.finally(() => {
      if (this.attempts.get(attemptId) === running) this.attempts.delete(attemptId);
    });
  }

  /** Waits at most `waitMs`, and may return earlier without messages. @throws Refusal, OperationFailed */
  async poll(wanted: Wanted, waitMs: number, call: Patience): Promise<Popped[]> {
    const { cluster, clock } = this.parts;
    const leftMs = countdown(clock, Math.min(waitMs, HOLD_MS_MAX));
    const route = await cluster.route(wanted.subscription.topic);
    if (this.link.isClosing) return [];
    if (!route.isPlanned && route.readable.length === 0) refuse(Code.FORBIDDEN, `the topic ${route.topic} has no readable queue`);
    const mayPopAt = (name: string) => wanted.subscription.subString === '*' || !route.wasAddedSince(name, clock.monotonic() - JOINING_MS);
    const brokers = this.brokersOf(wanted, route).filter(mayPopAt);
    const [first] = brokers;
    if (route.isPlanned || first === undefined) return sleep(clock, Math.min(PAUSE_MS, leftMs())).then(() => []);
    if (brokers.length === 1) return this.pop(wanted, first, leftMs, call);
    const failures: unknown[] = [];
    for (const brokerName of brokers) {
      const found = await this.pop(wanted, brokerName, () => 0, oneAttempt(0)).catch((error: unknown) => void failures.push(error));
      if (found !== undefined && found.length > 0) return found;
    }
    if (failures.length === brokers.length) throw failures[0];
    if (leftMs() > 0) await this.notified(wanted, brokers, leftMs());
    return [];
  }

  /** The named broker comes first, and the SDKs name each in turn. */
  private brokersOf({ brokerName, isAnyBroker }: Wanted, route: TopicRoute): string[] {
    const { readable } = route;
    const at = readable.indexOf(brokerName);
    if (!isAnyBroker && at >= 0) return [brokerName];
    const inTurn = [...readable.slice(at), ...readable.slice(0, at)];
    const healthy = inTurn.filter((name) => this.parts.cluster.isHealthy(route, name));
    return healthy.length > 0 ? healthy : inTurn;
  }

  private async pop(wanted: Wanted, brokerName: string, leftMs: () => number, call: Patience): Promise<Popped[]> {
    const onLate = async (late: Answer<typeof PopMessage>) => {
      // A repeated ordered POP gets the same messages by its attempt id.
      const isRepeated = wanted.isOrdered && wanted.attemptId !== undefined && !call.isOver;
      if (!isRepeated) await this.leases.handBack(poppedIn(late, wanted, brokerName).map(({ receipt }) => receipt));
    };
    const answer = await this.link.forward(wanted.subscription.topic, PopMessage, call, () => {
      const heldMs = Math.ceil(leftMs());
      const header = {
        ...selectionOf(wanted, heldMs),
        maxMsgNums: wanted.count,
        invisibleTime: wanted.invisibleMs,
        initMode: START_AT_FIRST,
      };
      const ext = new Map([[FROM_GRPC_CLIENT, 'true']]);
      return { brokerName, header, ext, timeoutMs: heldMs + ANSWER_MS, onLate };
    });
    return poppedIn(answer, wanted, brokerName);
  }

  private notified(wanted: Wanted, brokers: readonly string[], waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const lines = brokers.map((brokerName) => this.waitersAt(brokerName, wanted));
      const wake = () => {
        timer.cancel();
        for (const waiters of lines) waiters.delete(wake);
        resolve();
      };
      const timer = this.parts.clock.after(waitMs, wake);
      for (const waiters of lines) waiters.add(wake);
    });
  }

  private waitersAt(brokerName: string, wanted: Wanted): Set<() => void> {
    const key = `${brokerName} ${wanted.group} ${wanted.subscription.topic}`;
    const known = this.notifications.get(key);
    if (known !== undefined) return known;
    const waiters = new Set<() => void>();
    this.notifications.set(key, waiters);
    void this.awaitMessage(brokerName, wanted).then(() => {
      this.notifications.delete(key);
      for (const wake of waiters) wake();
    });
    return waiters;
  }

  /** Never rejects: the next POP reports the problem. */
  private async awaitMessage(brokerName: string, wanted: Wanted): Promise<void> {
    const { link } = this;
    const pauseMs = countdown(this.parts.clock, PAUSE_MS);
    const request = { brokerName, header: selectionOf(wanted, HOLD_MS_MAX), timeoutMs: HOLD_MS_MAX + ANSWER_MS };
    const answer = await link.forward(wanted.subscription.topic, Notification, oneAttempt(0), () => request).catch(() => undefined);
    if (answer?.header.hasMsg !== true && !link.isClosing) await sleep(this.parts.clock, pauseMs());
  }
}
