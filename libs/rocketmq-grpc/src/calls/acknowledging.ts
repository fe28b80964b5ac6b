import { ORDERED_REVIVE_QUEUE } from 'rocketmq-core/internal/protocol';
import { pauseAfter } from '../clients/retry-policy.js';
import type { Cluster } from '../cluster/cluster.js';
import { type Receipt, receiptHandleOf, receiptOf } from '../messages/handles.js';
import { Code } from '../wire/enums.js';
import { groupOf, limited, topicOf } from '../wire/names.js';
import type { Decoded } from '../wire/schema.js';
import { OK, overallStatus, refuse, statusOf } from '../wire/status.js';
import { millisOf } from '../wire/times.js';
import { type Caller, toConsume, unary } from './method.js';

/** As Java: ProxyConfig.maxInvisibleTimeMills. */
const INVISIBLE_MS_MAX = 12 * 3_600_000;
/** A change that only asks whether a message is still in flight, and keeps it so for the request that follows. */
const PROBE = { invisibleTime: 30_000 };

type Names = Pick<Decoded<'AckMessageRequest'>, 'group' | 'topic'>;

/** @throws Refusal */
export function invisibleTimeOf(duration: Decoded<'Duration'> | null, minMs: number): number {
  const ms = millisOf(duration) ?? 0;
  if (ms >= minMs && ms <= INVISIBLE_MS_MAX) return ms;
  // The exceptions of the SDKs have only a text, so programs look for Apache's words.
  const problem =
    ms < minMs
      ? `the invisibleTime is too small. min is ${minMs} ms, but the request specifies ${ms} ms`
      : `the invisibleTime is too large. max is ${INVISIBLE_MS_MAX} ms, but the request specifies ${ms} ms`;
  return refuse(Code.ILLEGAL_INVISIBLE_TIME, problem);
}

/** The only refusal that Java's push consumer does not repeat every second. */
const refuseStale = (): never =>
  refuse(Code.INVALID_RECEIPT_HANDLE, 'INVALID_RECEIPT_HANDLE: the receipt handle has expired, or its message is no longer in flight');

const hasExpired = ({ handle }: Receipt, { host }: Cluster): boolean => handle.popTime + handle.invisibleTime <= host.runtime.clock.now();

/** Each of these calls ends the automatic renewal. */
const take = ({ group, topic }: Names, receiptHandle: string, { client }: Caller) =>
  client.leases.stopRenewing(receiptOf(groupOf(group), topicOf(topic), receiptHandle));

/** A broker answers a late acknowledgement with success. It is asked first, because another gateway may have renewed the message. */
async function ack(names: Names, receiptHandle: string, caller: Caller, cluster: Cluster): Promise<void> {
  const { call, client } = caller;
  const { receipt } = await take(names, receiptHandle, caller);
  const valid = hasExpired(receipt, cluster) ? await client.leases.change(receipt, PROBE, call) : receipt;
  if (valid === undefined || !(await client.leases.ack(valid, call))) refuseStale();
}

async function changeInvisibleTime(request: Decoded<'ChangeInvisibleDurationRequest'>, caller: Caller, cluster: Cluster) {
  const { call, client } = caller;
  let invisibleTime = invisibleTimeOf(request.invisibleDuration, 0);
  const { receipt, attempt } = await take(request, request.receiptHandle, caller);
  // As Java: ChangeInvisibleTimeProcessor ignores `suspend` in an ordered queue.
  const suspend = request.suspend === true && receipt.handle.reviveQid !== ORDERED_REVIVE_QUEUE;
  // Node's push consumer takes the seconds of its retry policy for milliseconds, and would use up all attempts within a minute.
  if (attempt !== undefined && !suspend && client.identity.language === 'NODE_JS') {
    const group = await cluster.group(receipt.group, await cluster.route(receipt.topic));
    invisibleTime = Math.max(invisibleTime, Math.min(pauseAfter(attempt, group), INVISIBLE_MS_MAX));
  }
  const changed = (await client.leases.change(receipt, { invisibleTime, suspend }, call)) ?? refuseStale();
  return { status: OK, receiptHandle: receiptHandleOf(changed) };
}

export const acknowledgeMethods = {
  AckMessage: unary('AckMessage', toConsume, async (request, caller, { cluster }) => {
    if (request.entries.length === 0) refuse(Code.BAD_REQUEST, 'the request lists no messages to acknowledge');
    const results = limited(request.entries, 'entries').map(async ({ messageId, receiptHandle }) => {
      const status = await ack(request, receiptHandle, caller, cluster).then(() => OK, statusOf);
      return { messageId, receiptHandle, status };
    });
    const entries = await Promise.all(results);
    return { status: overallStatus(entries), entries };
  }),

  /** The SDKs for Java, Go and Python replace their handle before they read the status, so a refusal must repeat it. */
  ChangeInvisibleDuration: unary('ChangeInvisibleDuration', toConsume, (request, caller, { cluster }) =>
    changeInvisibleTime(request, caller, cluster).catch((error: unknown) => ({
      status: statusOf(error),
      receiptHandle: request.receiptHandle,
    })),
  ),

  /** The SDKs repeat this call until it succeeds. So a message that is no longer in flight makes no second letter, and is refused only as by Apache. */
  ForwardMessageToDeadLetterQueue: unary('ForwardMessageToDeadLetterQueue', toConsume, async (request, caller, { cluster }) => {
    const { call, client } = caller;
    const { receipt } = await take(request, request.receiptHandle, caller);
    const valid = await client.leases.change(receipt, PROBE, call);
    if (valid !== undefined) await client.leases.giveUp(valid, call);
    else if (hasExpired(receipt, cluster)) refuseStale();
    return { status: OK };
  }),
};
