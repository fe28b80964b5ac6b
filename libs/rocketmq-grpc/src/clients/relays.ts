// The requests that brokers send to a client, passed on by its telemetry stream. As Java: GrpcClientChannel.
import { clientProperties } from 'rocketmq-core/internal/client';
import type { Clock } from 'rocketmq-core/internal/runtime';
import { route, type Request, type Route } from 'rocketmq-core/internal/remoting';
import {
  CheckTransactionState,
  ConsumeMessageDirectly,
  decodeRecord,
  encodeConsumeMessageDirectlyResult,
  encodeConsumerRunningInfo,
  GetConsumerRunningInfo,
  need,
  NotifyConsumerIdsChanged,
  ResetConsumerClientOffset,
  ResponseCode,
  type ConsumeResult,
  type SubscriptionData,
} from 'rocketmq-core/internal/protocol';
import { deliveredMessageOf } from '../messages/delivered-message.js';
import { transactionIdOf } from '../messages/handles.js';
import { Code } from '../wire/enums.js';
import type { Telemetry } from './telemetry.js';

const DONE = { code: ResponseCode.SUCCESS };
const results: ReadonlyMap<number, ConsumeResult> = new Map([
  [Code.OK, 'CR_SUCCESS'],
  [Code.FAILED_TO_CONSUME_MESSAGE, 'CR_LATER'],
  [Code.MESSAGE_CORRUPTED, 'CR_RETURN_NULL'],
]);

function messageIn(body: Buffer = Buffer.alloc(0)) {
  const record = decodeRecord(body);
  return deliveredMessageOf(record, { topic: { name: record.topic } });
}

function checkTransaction({ header, body }: Request<typeof CheckTransactionState>, telemetry: Telemetry) {
  const place = {
    queueOffset: need(header, 'tranStateTableOffset'),
    physicalOffset: need(header, 'commitLogOffset'),
    brokerName: need(header, 'bname'),
  };
  telemetry.send({ recoverOrphanedTransactionCommand: { message: messageIn(body), transactionId: transactionIdOf(place) } });
  return DONE;
}

async function consumeDirectly({ body }: Request<typeof ConsumeMessageDirectly>, telemetry: Telemetry, clock: Clock) {
  const startedMs = clock.monotonic();
  const status = (await telemetry.ask((nonce) => ({ verifyMessageCommand: { nonce, message: messageIn(body) } })))?.status;
  const consumeResult = results.get(status?.code ?? 0);
  if (consumeResult === undefined)
    return {
      code: ResponseCode.SYSTEM_ERROR,
      remark: status ? `the gRPC client refused the request with code ${status.code}` : 'the gRPC client is not responding',
    };
  const spentTimeMills = Math.round(clock.monotonic() - startedMs);
  return { ...DONE, body: encodeConsumeMessageDirectlyResult({ consumeResult, spentTimeMills, autoCommit: true, order: false }) };
}

export function relays(telemetry: Telemetry, subscriptions: () => SubscriptionData[], clock: Clock): Route[] {
  const identity = clientProperties({ nameServers: [], consumeType: 'CONSUME_POP', startedAt: clock.now() });
  const runningInfo = async ({ header }: Request<typeof GetConsumerRunningInfo>) => {
    const reply = header.jstackEnable === true ? await telemetry.ask((nonce) => ({ printThreadStackTraceCommand: { nonce } })) : undefined;
    const { subscription, userAgent } = telemetry.settings ?? {};
    const body = encodeConsumerRunningInfo({
      jstack: reply?.threadStackTrace?.threadStackTrace ?? undefined,
      properties: new Map([
        ...identity,
        ['PROP_CONSUMEORDERLY', String(subscription?.fifo === true)],
        ['grpcSdkVersion', userAgent?.version ?? ''],
      ]),
      subscriptionSet: subscriptions(),
      mqPopTable: [],
      mqTable: [],
      statusTable: new Map(),
      userConsumerInfo: new Map(),
    });
    return { ...DONE, body };
  };
  return [
    route(CheckTransactionState, (request) => checkTransaction(request, telemetry), 'admin'),
    route(ConsumeMessageDirectly, (request) => consumeDirectly(request, telemetry, clock), 'admin'),
    route(GetConsumerRunningInfo, runningInfo, 'admin'),
    // A consumer that pops has neither queues nor offsets.
    route(NotifyConsumerIdsChanged, () => DONE, 'admin'),
    route(ResetConsumerClientOffset, () => DONE, 'admin'),
  ];
}
