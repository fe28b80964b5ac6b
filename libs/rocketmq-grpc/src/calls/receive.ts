import { countdown } from 'rocketmq-core/internal/runtime';
import { KIB, messageOf, MIB } from 'rocketmq-core/internal/base';
import { javaHashCode, PropertyName, type SubscriptionGroupConfig } from 'rocketmq-core/internal/protocol';
import { IN_BACKGROUND, RENEWAL_MS } from '../clients/leases.js';
import type { Popped, Wanted } from '../clients/polling.js';
import { deliveredMessageOf } from '../messages/delivered-message.js';
import { type Receipt, receiptHandleOf } from '../messages/handles.js';
import { Code } from '../wire/enums.js';
import { filterOf, groupOf, NAME_LENGTH_MAX, topicOf } from '../wire/names.js';
import type { Decoded, Encodable } from '../wire/schema.js';
import { OK, refuse, type Status } from '../wire/status.js';
import { millisOf, timeOf } from '../wire/times.js';
import { invisibleTimeOf } from './acknowledging.js';
import { isStillLoggedIn } from './login.js';
import { type Caller, type CallParts, type Method, toConsume } from './method.js';

/** The limit of a POP. */
export const BATCH_SIZE_MAX = 32;
/** A wait ends this long before the deadline of its call. */
const ANSWER_MS = 500;
/** Packed bodies can be a thousand times as large. Further messages are handed back. */
const UNPACKED_SIZE_MAX = 4 * MIB;
/** With its properties, a larger body may pass 4 MiB, at which gRPC libraries cancel a call by default. So it travels alone. */
const LONE_SIZE = 4 * MIB - 64 * KIB;
const UNREAD: Status = {
  code: Code.TOO_MANY_REQUESTS,
  message: 'too many earlier responses are still waiting to be read by gRPC clients: try again later',
};
const REVOKED: Status = { code: Code.UNAUTHORIZED, message: 'the access key or the secret key is no longer valid' };
const NOTHING: Status = { code: Code.MESSAGE_NOT_FOUND, message: 'no new message' };

type Request = Decoded<'ReceiveMessageRequest'>;

/** What becomes of the messages of one POP. */
interface Sorted {
  readonly messages: Encodable<'Message'>[];
  /** The receipts of `messages`. */
  readonly delivered: Receipt[];
  readonly filtered: Receipt[];
  readonly dead: Receipt[];
  readonly surplus: Receipt[];
}

function termsOf(request: Request, { settings }: CallParts): Omit<Wanted, 'isOrdered'> {
  const { messageQueue, autoRenew, batchSize } = request;
  const attemptId = request.attemptId ?? '';
  if (batchSize < 1) refuse(Code.BAD_REQUEST, 'the batch size must be at least 1');
  if (attemptId.length > NAME_LENGTH_MAX) refuse(Code.BAD_REQUEST, `the attempt id is longer than ${NAME_LENGTH_MAX} characters`);
  return {
    group: groupOf(request.group),
    invisibleMs: autoRenew ? RENEWAL_MS : invisibleTimeOf(request.invisibleDuration, Math.max(1, settings.minInvisibleTimeMillsForRecv)),
    subscription: filterOf(topicOf(messageQueue?.topic), request.filterExpression),
    brokerName: messageQueue?.broker?.name ?? '',
    isAnyBroker: !autoRenew,
    attemptId: attemptId === '' ? undefined : attemptId,
    count: Math.min(batchSize, BATCH_SIZE_MAX),
  };
}

/** SDKs of 5.0 name no wait: their deadline is the wait plus their request timeout. Apache leaves half of that timeout for the response. */
function impliedWaitMs({ call, client }: Caller): number {
  const leftMs = Math.max(0, call.leftMs());
  return leftMs - Math.min(client.requestTimeoutMs, leftMs) / 2;
}

/** One call of ReceiveMessage. Each popped message is delivered, acknowledged, made a dead letter or handed back. */
class Receive {
  constructor(
    private readonly request: Request,
    private readonly wanted: Wanted & { readonly config: SubscriptionGroupConfig },
    private readonly caller: Caller,
    private readonly parts: CallParts,
  ) {}

  async run(leftMs: () => number): Promise<void> {
    const { call, client } = this.caller;
    do {
      if (!this.fits(KIB)) refuse(UNREAD.code, UNREAD.message);
      // No variable here may hold the messages while a slow client reads their copy.
      await client.polling.poll(this.wanted, leftMs(), call).then((popped) => this.settle(popped));
    } while (leftMs() >= 1 && !call.isOver && !client.link.isClosing);
    this.respond(NOTHING, []);
  }

  private fits(size: number): boolean {
    return this.caller.call.channel.allowances.output.fits(size);
  }

  /** A message whose request fails comes again at the end of its invisible time. */
  private settle(popped: readonly Popped[]): Promise<unknown> {
    const { call, client } = this.caller;
    const { leases, link } = client;
    if (!isStillLoggedIn(call, this.parts.cluster.host)) this.respond(REVOKED, []);
    if (!this.fits(popped.reduce((size, { stored }) => size + stored.storeSize, 0))) this.respond(UNREAD, []);
    const { messages, delivered, filtered, dead, surplus } = this.sort(popped, call.isOver || link.isClosing ? 0 : UNPACKED_SIZE_MAX);
    const isWritten = messages.length > 0 && this.respond(OK, messages);
    return Promise.allSettled([
      isWritten ? this.handBackUnlessRead(delivered, (messages[0]?.body?.length ?? 0) > LONE_SIZE) : leases.handBack(delivered),
      leases.handBack(surplus),
      ...filtered.map((receipt) => leases.ack(receipt, IN_BACKGROUND)),
      ...dead.map((receipt) => leases.giveUp(receipt, IN_BACKGROUND)),
    ]);
  }

  private sort(popped: readonly Popped[], room: number): Sorted {
    const { config, subscription } = this.wanted;
    const { tagsSet, codeSet } = subscription;
    const sorted: Sorted = { messages: [], delivered: [], filtered: [], dead: [], surplus: [] };
    for (const one of popped) {
      const { stored, receipt, failureCount } = one;
      const tag = stored.properties.get(PropertyName.TAGS) ?? '';
      // Brokers compare only the hash codes of tags. A message with another code is a redelivery for an earlier subscription, and must not vanish.
      if (!tagsSet.includes(tag) && codeSet.includes(javaHashCode(tag))) sorted.filtered.push(receipt);
      // Apache's brokers make no dead letters themselves, nor do ours in an ordered queue of an SDK.
      else if (failureCount > Math.max(config.retryMaxTimes, 0)) sorted.dead.push(receipt);
      else if (room <= 0) sorted.surplus.push(receipt);
      else room -= this.add(one, sorted);
    }
    return sorted;
  }

  /** @returns the room that the message takes in the response */
  private add({ stored, receipt, attempt }: Popped, sorted: Sorted): number {
    const { client } = this.caller;
    const { logger } = this.parts;
    const { group, topic, physicalOffset } = receipt;
    this.warnAboutOrder(stored, receipt);
    try {
      const resource = this.request.messageQueue?.topic ?? {};
      const message = deliveredMessageOf(stored, { topic: resource, receiptHandle: receiptHandleOf(receipt), attempt });
      const size = message.body.length > LONE_SIZE ? Infinity : message.body.length;
      if (size === Infinity && sorted.messages.length > 0) {
        sorted.surplus.push(receipt);
        return size;
      }
      sorted.messages.push(message);
      sorted.delivered.push(receipt);
      if (this.request.autoRenew) client.leases.startRenewing(receipt, attempt);
      return size;
    } catch (error) {
      logger.log('warn', 'failed to decompress a message, so it is being moved to the dead-letter queue', {
        group,
        topic,
        physicalOffset,
        error: messageOf(error),
      });
      sorted.dead.push(receipt);
      return 0;
    }
  }

  private warnAboutOrder(stored: Popped['stored'], { group, topic }: Receipt): void {
    const { client } = this.caller;
    const { logger } = this.parts;
    if (!this.wanted.isOrdered && !client.hasWarnedAboutOrder && stored.properties.has(PropertyName.SHARDING_KEY)) {
      client.hasWarnedAboutOrder = true;
      logger.log(
        'warn',
        'a consumer group is receiving FIFO messages without ordering: enable ordering with "rocketmq updateSubGroup -o true"',
        {
          group,
          topic,
        },
      );
    }
  }

  /** @param isLone the client may never be able to read the message, so its attempt counts */
  private async handBackUnlessRead(receipts: readonly Receipt[], isLone: boolean): Promise<void> {
    const { call, client } = this.caller;
    if (await call.closed) {
      if (this.request.autoRenew) void client.leases.expireUnless(call.channel.confirmReceipt(), receipts);
      return;
    }
    const { group, subscription } = this.wanted;
    if (isLone)
      this.parts.logger.log(
        'warn',
        'a client failed to receive a message of about 4 MiB or more, which may exceed its gRPC message size limit',
        { group, topic: subscription.topic },
      );
    await client.leases.handBack(receipts, !isLone);
  }

  private respond(status: Status, messages: readonly Encodable<'Message'>[]): boolean {
    if (this.caller.call.isOver) return false;
    const { codec, clock } = this.parts;
    const responses = [{ status }, ...messages.map((message) => ({ message })), { deliveryTimestamp: timeOf(clock.now()) }];
    return this.caller.call.end(codec.encode('ReceiveMessageResponse', responses));
  }
}

export const ReceiveMessage: Method<'ReceiveMessageRequest'> = {
  request: 'ReceiveMessageRequest',
  needs: ({ group, messageQueue }) => toConsume({ group, topic: messageQueue?.topic }),
  async serve(request, caller, parts) {
    const { cluster, settings } = parts;
    const terms = termsOf(request, parts);
    const askedMs = millisOf(request.longPollingTimeout) ?? impliedWaitMs(caller);
    if (askedMs < 0) refuse(Code.ILLEGAL_POLLING_TIME, 'the long polling timeout must not be negative');
    const { membership, telemetry, polling } = caller.client;
    const route = await cluster.route(terms.subscription.topic);
    await membership.prepareGroup(terms.group, [route.topic]);
    const config = await cluster.group(terms.group, route);
    if (membership.subscribe(terms.group, terms.subscription)) void membership.announceIfDue(telemetry.isOpen);
    const waitMs = Math.min(askedMs, settings.grpcClientConsumerMaxLongPollingTimeoutMillis, caller.call.leftMs() - ANSWER_MS);
    const leftMs = countdown(parts.clock, waitMs);
    const wanted = { ...terms, isOrdered: config.consumeMessageOrderly, config };
    await polling.inTurn(wanted, () => new Receive(request, wanted, caller, parts).run(leftMs));
  },
};
