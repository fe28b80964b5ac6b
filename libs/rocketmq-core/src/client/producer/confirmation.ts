import { OperationFailed } from '../../base/index.js';
import { type MessageQueue, PropertyName, propertyOf, ResponseCode } from '../../protocol/index.js';
import { type Clock, Cooldown, type Logger } from '../../runtime/index.js';
import type { ApplicationProblem } from '../application-problems.js';
import { isSendFailed, SendFailed } from '../errors.js';
import type { SendResult, SendStatus } from '../message-types.js';
import type { Payload } from './outgoing.js';

const [PAUSE_MIN_MS, PAUSE_MAX_MS] = [1000, 30_000];
/** A status is forgotten if no send has met it for this long, which is longer than the pauses of the outbox relay. */
const STATUS_LIFETIME_MS = 120_000;
const WARNING_PERIOD_MS = 300_000;

export const statusByCode: ReadonlyMap<number, SendStatus> = new Map([
  [ResponseCode.SUCCESS, 'SEND_OK'],
  [ResponseCode.FLUSH_DISK_TIMEOUT, 'FLUSH_DISK_TIMEOUT'],
  [ResponseCode.FLUSH_SLAVE_TIMEOUT, 'FLUSH_SLAVE_TIMEOUT'],
  [ResponseCode.SLAVE_NOT_AVAILABLE, 'SLAVE_NOT_AVAILABLE'],
]);

const EXPLANATIONS = {
  FLUSH_DISK_TIMEOUT: 'a power failure can lose them. Check the disk of that broker',
  FLUSH_SLAVE_TIMEOUT: 'a failover can lose them. Check the replicas of that broker and the network between them',
  SLAVE_NOT_AVAILABLE: 'only its master has them. Start its slave, or set brokerRole=ASYNC_MASTER',
} as const;

/**
 * SLAVE_NOT_AVAILABLE counts, because only a SYNC_MASTER of Apache 4 returns it for a stored message (CommitLog.submitReplicaRequest). Its role is
 * fixed, so no election can discard the message, and the status lasts for as long as it has no slave.
 */
export const isConfirmed = (status: SendStatus): boolean => status === 'SEND_OK' || status === 'SLAVE_NOT_AVAILABLE';

type Response = Pick<SendResult, 'status'> & { readonly queue?: MessageQueue };

export const unconfirmed = ({ status, queue }: Response, result?: SendResult): SendFailed =>
  new SendFailed(`the broker responded with ${status}, so it may still lose the message`, {
    reason: 'timeout',
    outcome: 'unknown',
    attempts: 1,
    brokerName: queue?.brokerName,
    result,
  });

/** @returns the broker's response if the send has failed only for lack of a confirmation @throws any other error */
export function unconfirmedResult(error: unknown): SendResult {
  if (isSendFailed(error) && error.result !== undefined) return error.result;
  throw error;
}

/**
 * Checks a status as `send` does.
 * @throws SendFailed with the outcome `unknown`, unless the status is `SEND_OK` or `SLAVE_NOT_AVAILABLE`
 */
export function assertConfirmed(response: Response): void {
  if (!isConfirmed(response.status)) throw unconfirmed(response);
}

/** The times are monotonic. */
interface BrokerState {
  readonly status: keyof typeof EXPLANATIONS;
  readonly address: string;
  readonly firstMs: number;
  readonly lastMs: number;
  probedMs: number;
}

const textOf = (brokerName: string, { status }: BrokerState): string =>
  `broker ${brokerName} is storing messages with the status ${status}, so ${EXPLANATIONS[status]}`;

/** The brokers whose latest response to a send of this client had a status other than SEND_OK. */
export class SendStatusTable {
  private readonly states = new Map<string, BrokerState>();
  private readonly warnings: Cooldown;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly logger: Logger,
  ) {
    this.warnings = new Cooldown(clock, WARNING_PERIOD_MS);
  }

  get problems(): readonly ApplicationProblem[] {
    return [...this.states].flatMap(([name, state]) => (this.isRecent(state) ? { kind: 'unconfirmed', text: textOf(name, state) } : []));
  }

  record({ status, queue: { brokerName } }: Pick<SendResult, 'status' | 'queue'>, address: string, payload: Payload): void {
    if (status === 'SEND_OK') {
      if (this.states.has(brokerName) && waitsForStore(payload)) this.states.delete(brokerName);
      return;
    }
    const nowMs = this.clock.monotonic();
    const state = { firstMs: nowMs, probedMs: nowMs, ...this.timeoutOf(brokerName, address), status, address, lastMs: nowMs };
    this.states.set(brokerName, state);
    const text = textOf(brokerName, state);
    if (this.warnings.tryStart(text)) this.logger.log('warn', text, { topic: payload.topic });
  }

  isTimingOut(brokerName: string, address: string): boolean {
    return this.timeoutOf(brokerName, address) !== undefined;
  }

  /**
   * Limits the sends that are repeated until they are confirmed, because each of their attempts leaves a duplicate. While a timeout status lasts,
   * one of them probes the broker after each pause, and the pause grows with the age of the status.
   * @throws OperationFailed `overload`, after which a send may try another broker
   */
  admit(brokerName: string, address: string): void {
    const state = this.timeoutOf(brokerName, address);
    if (state === undefined) return;
    const nowMs = this.clock.monotonic();
    const pauseMs = Math.min(Math.max(state.lastMs - state.firstMs, PAUSE_MIN_MS), PAUSE_MAX_MS);
    if (nowMs - state.probedMs < pauseMs) throw new OperationFailed('overload', textOf(brokerName, state), { retriable: true });
    state.probedMs = nowMs;
  }

  /** The status of a former master says nothing about its successor. */
  private timeoutOf(brokerName: string, address: string): BrokerState | undefined {
    const state = this.states.get(brokerName);
    return state?.address === address && !isConfirmed(state.status) && this.isRecent(state) ? state : undefined;
  }

  private isRecent({ lastMs }: BrokerState): boolean {
    return this.clock.monotonic() - lastMs < STATUS_LIFETIME_MS;
  }
}

/** Other sends get SEND_OK whatever the state of the disk and the replicas is. */
const waitsForStore = ({ reply, properties }: Payload): boolean => reply !== true && propertyOf(properties, PropertyName.WAIT) !== 'false';
