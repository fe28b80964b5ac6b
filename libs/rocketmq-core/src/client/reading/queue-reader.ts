import { OperationFailed } from '../../base/index.js';
import { FROM_ADMIN, RETRY_PREFIX, SCHEDULE_TOPIC, type MessageExt, type MessageQueue } from '../../protocol/index.js';
import { CallRefused } from '../errors.js';
import { subscribe } from '../consumer/subscription-table.js';
import { largePullOf, pullOutcome } from '../consumer/pull.js';
import type { BrokerCalls, CallLimits, PullHeader } from '../instance/calls.js';
import { findMaster } from '../instance/find-master.js';
import type { RouteFinder } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import { queueText } from '../message-queues.js';

export interface QueueReaderParts {
  readonly calls: Pick<BrokerCalls, 'pull'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  /** Of one request, ms. */
  readonly timeoutMs: number;
}

export interface QueuePlace {
  /** The group that the requests name. It gets no member, and its offset does not move. */
  readonly group: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  /** At most so many messages, 1 to 1024. The broker may return fewer. */
  readonly countMax: number;
  /** A tag expression, which lets the broker pass over other messages. By default, it returns all of them. */
  readonly tags?: string | undefined;
}

export interface QueuePage {
  /** Empty when the broker has no message at the offset. `nextOffset` may still be higher, behind a gap. */
  readonly messages: readonly MessageExt[];
  readonly nextOffset: number;
}

/** The subscription is sent along, because no heartbeat has registered one. The broker answers at once. As Java: PullSysFlag. */
const SYS_FLAG = 4;
/** With access control, Apache 5.5.1 lets only a group itself pull its retry topic. */
const OTHER_GROUPS_RETRIES = 'retry topic does not match consumer group';

/** Reads the messages of a queue without joining a group. As Java: DefaultMQPullConsumer. */
export class QueueReader {
  constructor(private readonly parts: QueueReaderParts) {}

  /** @throws CallRefused, OperationFailed, ProtocolViolation */
  async read(place: QueuePlace, signal?: AbortSignal): Promise<QueuePage> {
    const { calls, timeoutMs } = this.parts;
    const address = await this.addressOf(place.queue);
    return readQueue(calls, address, place, { timeoutMs, signal });
  }

  private async addressOf(queue: MessageQueue): Promise<string> {
    const address = await findMaster(queue, this.parts.table, this.parts.routes);
    if (address === undefined) throw new OperationFailed('unavailable', `no broker was found for ${queueText(queue)}`, { retriable: true });
    return address;
  }
}

/** One pull at a known broker. @throws CallRefused, OperationFailed, ProtocolViolation */
export async function readQueue(
  calls: Pick<BrokerCalls, 'pull'>,
  address: string,
  { group, queue, queueOffset, countMax, tags = '*' }: QueuePlace,
  limits: CallLimits,
): Promise<QueuePage> {
  // The queues of the delay levels hold a due time where others hold the hash of the tag, so the broker cannot filter them.
  const wanted = subscribe(queue.topic, tags, 0);
  const sent = queue.topic === SCHEDULE_TOPIC ? subscribe(queue.topic, '*', 0) : wanted;
  const header: PullHeader = {
    consumerGroup: group,
    topic: queue.topic,
    queueId: queue.queueId,
    queueOffset,
    maxMsgNums: countMax,
    largePull: largePullOf(countMax),
    sysFlag: SYS_FLAG,
    commitOffset: 0,
    suspendTimeoutMillis: 0,
    subscription: sent.expression,
    subVersion: sent.version,
    expressionType: sent.type,
    bname: queue.brokerName,
  };
  const ext = new Map([[FROM_ADMIN, 'true']]);
  let answer = await calls.pull(address, header, limits, ext);
  // The owner is only the second choice, because a pull creates a missing group, and fails for a disabled one.
  if (answer.remark?.includes(OTHER_GROUPS_RETRIES) === true)
    answer = await calls.pull(address, { ...header, consumerGroup: queue.topic.slice(RETRY_PREFIX.length) }, limits, ext);
  const outcome = pullOutcome(answer, wanted, queueOffset);
  if (outcome.kind === 'refused') throw new CallRefused('PullMessage', address, outcome);
  return { messages: outcome.kind === 'found' ? outcome.messages : [], nextOffset: outcome.nextOffset };
}
