import { RequestRejected } from '../../base/index.js';
import {
  ackedOffsets,
  AckMessage,
  BatchAckMessage,
  ChangeMessageInvisibletime,
  decodeBatchAckMessageRequestBody,
  decodePopHandle,
  encodePopLists,
  FROM_GRPC_CLIENT,
  need,
  Notification,
  ORDERED_REVIVE_QUEUE,
  PeekMessage,
  PollingInfo,
  PopMessage,
  PopRollback,
  ResponseCode,
  storedPopTopic,
  type Received,
  type RetryFlag,
} from '../../protocol/index.js';
import type { Reply, Request } from '../../remoting/index.js';
import type { PopTerms, Receipt, Selection, Waiting } from '../pop/pop-calls.js';
import type { QueuePosition } from '../offsets/queue-position.js';
import { checkBrokerName } from './addressee.js';
import { decodeRequestBody } from './request-body.js';
import { serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker, masterOnly } from './served-by.js';

type Polling = Request<typeof PopMessage> | Request<typeof Notification>;

const atMaster = masterOnly(ResponseCode.SYSTEM_BUSY, 'this broker is a slave: POP consumers must use the master');
/** As Java: ConsumeInitMode.MIN. */
const INIT_MODE_FIRST = 0;
/** Each bit is looked at in one turn of the event loop. A message needs a bit or a few. */
const ACK_BITS_SIZE_MAX = 256 * 1024;
const retryFlags: ReadonlyMap<string, RetryFlag> = new Map([
  ['0', 0],
  ['1', 1],
  ['2', 2],
]);

const invalid = (remark: string) => new RequestRejected(ResponseCode.INVALID_PARAMETER, remark);
const reviveQidOf = (isOrdered: boolean | undefined) => (isOrdered === true ? ORDERED_REVIVE_QUEUE : 0);

/** The only remoting client that says NODE_JS is ours. The gateway says it for Apache's SDK. */
const isApacheClient = ({ frame }: Polling): boolean => frame.language !== 'NODE_JS' || frame.ext?.get(FROM_GRPC_CLIENT) === 'true';

function positionOf(header: Received<(typeof PollingInfo)['request']>): QueuePosition {
  return { group: need(header, 'consumerGroup'), topic: need(header, 'topic'), queueId: need(header, 'queueId') };
}

// Here and below the fields are spelled out: spreading objects took a tenth of the time of a POP.
function selectionOf({ header }: Polling): Selection {
  const { group, topic, queueId } = positionOf(header);
  const { exp: expression, expType: expressionType, order: isOrdered, attemptId } = header;
  return { group, topic, queueId, expression, expressionType, isOrdered, attemptId: attemptId === '' ? undefined : attemptId };
}

/** The wait counts from the arrival. Apache counts from `bornTime`, so a client whose clock is behind gets nothing there. */
function waitingOf(request: Polling, recheckOf: RequestParts['recheckOf']): Waiting {
  return { caller: request.peer, waitMs: request.header.pollTime ?? 0, onHeld: () => request.hold(), recheckAccess: recheckOf(request) };
}

function receiptOf(header: Received<(typeof AckMessage)['request']>): Receipt {
  if (header.liteTopic !== undefined && header.liteTopic !== '')
    throw new RequestRejected(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, 'lite topics are not supported by this broker');
  const handle = decodePopHandle(need(header, 'extraInfo'));
  if (handle === undefined) throw invalid('extraInfo is not a valid POP receipt handle');
  const { group, topic, queueId } = positionOf(header);
  return { group, topic, queueId, queueOffset: need(header, 'offset'), popTime: handle.popTime };
}

async function popMessage(
  request: Request<typeof PopMessage>,
  { pop, clock, recheckOf }: Pick<RequestParts, 'pop' | 'clock' | 'recheckOf'>,
): Promise<Reply<typeof PopMessage>> {
  const { header, peer } = request;
  // The answer would be dropped, and its messages would stay invisible.
  if (peer.isCongested === true) throw new RequestRejected(ResponseCode.SYSTEM_BUSY, '[OVERLOAD]the client has not read earlier responses');
  const invisibleTime = need(header, 'invisibleTime');
  const terms: PopTerms = {
    maxMessages: need(header, 'maxMsgNums'),
    invisibleMs: invisibleTime,
    startAt: (header.initMode ?? INIT_MODE_FIRST) === INIT_MODE_FIRST ? 'first' : 'last',
    maxReconsumeTimes: header.maxReconsumeTimes,
    holder: header.holder === 'push' || header.holder === 'simple' ? header.holder : undefined,
    isApacheClient: isApacheClient(request),
  };
  const { found, restCount: restNum, isFull } = await pop.pop(selectionOf(request), terms, waitingOf(request, recheckOf));
  const reviveQid = reviveQidOf(header.order);
  const limitedBy = pop.limitedBy(positionOf(header));
  if (found === undefined) {
    const code = isFull === true ? ResponseCode.POLLING_FULL : ResponseCode.POLLING_TIMEOUT;
    return { code, remark: 'NO_MESSAGE_IN_QUEUE', header: { popTime: clock.now(), invisibleTime, reviveQid, restNum, limitedBy } };
  }
  const { popTime, queues, records, release } = found;
  const { startOffsetInfo, msgOffsetInfo, orderCountInfo } = encodePopLists(queues);
  const keepsExpired = terms.holder !== undefined || undefined;
  const answer = { popTime, invisibleTime, reviveQid, restNum, startOffsetInfo, msgOffsetInfo, orderCountInfo, limitedBy, keepsExpired };
  return { code: ResponseCode.SUCCESS, remark: 'FOUND', header: answer, body: records, release };
}

/** Consuming by POP. As Java: PopMessageProcessor and the processors named after the other requests. */
export const popRequests = {
  PopMessage: serve(PopMessage, 'pull', atMaster, popMessage),

  AckMessage: serve(AckMessage, 'ack', atMaster, ({ header }, { pop }) => {
    pop.ack(receiptOf(header));
    return { code: ResponseCode.SUCCESS };
  }),

  BatchAckMessage: serve(BatchAckMessage, 'ack', atMaster, ({ body }, { pop, config }) => {
    const { acks, brokerName } = decodeRequestBody(decodeBatchAckMessageRequestBody, body);
    checkBrokerName(brokerName, config.brokerName);
    if (acks.length === 0) return { code: ResponseCode.NO_MESSAGE, remark: 'the batch has no acknowledgements' };
    if (acks.reduce((size, { b }) => size + b.length, 0) > ACK_BITS_SIZE_MAX)
      throw invalid(`the bit sets in the batch of acknowledgements exceed ${ACK_BITS_SIZE_MAX} bytes`);
    const checked = acks.map((ack) => {
      const flag = retryFlags.get(ack.r);
      if (flag === undefined) throw invalid('the retry flag of an acknowledgement must be 0, 1 or 2');
      return { ack, position: { group: ack.c, topic: storedPopTopic(ack.c, ack.t, flag), queueId: ack.q } };
    });
    for (const { ack, position } of checked) pop.ackAll(position, ackedOffsets(ack), ack.pt);
    return { code: ResponseCode.SUCCESS };
  }),

  ChangeMessageInvisibletime: serve(ChangeMessageInvisibletime, 'ack', atMaster, ({ header }, { pop }) => {
    const invisibleTime = need(header, 'invisibleTime');
    const { popTime, isOrdered } = pop.changeInvisibleTime(receiptOf(header), invisibleTime, header.suspend === true, header.renewal);
    return { code: ResponseCode.SUCCESS, header: { popTime, invisibleTime, reviveQid: reviveQidOf(isOrdered) } };
  }),

  PeekMessage: serve(PeekMessage, 'pull', atMaster, async ({ header }, { pop, config }) => {
    const maxMessages = Math.min(need(header, 'maxMsgNums'), config.pullBatchMaxMessageCount);
    const { found, restCount } = await pop.peek(positionOf(header), maxMessages);
    const numbers = { popTime: 0, invisibleTime: 0, reviveQid: 0, restNum: restCount };
    if (found === undefined) return { code: ResponseCode.PULL_NOT_FOUND, remark: 'NO_MESSAGE_IN_QUEUE', header: numbers };
    return { code: ResponseCode.SUCCESS, remark: 'FOUND', header: numbers, body: found.records, release: found.release };
  }),

  Notification: serve(Notification, 'pull', atMaster, async (request, { pop, recheckOf }) => {
    if (request.header.isLiteConsumer === true)
      return { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark: 'lite topics are not supported by this broker' };
    const { found = false, isFull = false } = await pop.awaitMessage(selectionOf(request), waitingOf(request, recheckOf));
    return { code: ResponseCode.SUCCESS, header: { hasMsg: found, pollingFull: isFull } };
  }),

  PollingInfo: serve(PollingInfo, 'pull', atMaster, ({ header }, { pop }) => ({
    code: ResponseCode.SUCCESS,
    header: { pollingNum: pop.heldCountOf(positionOf(header)) },
  })),

  /** Apache turns what its RocksDB engine holds into checkpoints. Here the offsets already cover the messages in flight. */
  PopRollback: serve(PopRollback, 'admin', anyBroker, () => ({ code: ResponseCode.SUCCESS })),
} satisfies Requests<'pop' | 'clock' | 'config' | 'recheckOf'>;
