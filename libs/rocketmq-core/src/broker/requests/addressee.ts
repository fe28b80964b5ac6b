import { RequestRejected } from '../../base/index.js';
import { type Command, FrameFlag, type MessageQueue, RequestCode, ResponseCode, WRONG_BROKER_REMARK } from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';

const sends: ReadonlySet<number> = new Set([RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE]);

/**
 * Refuses a request for another broker. A client keeps its routes for half a minute, during which this broker may have received the other's
 * address. Offsets are valid only in their own log, so serving such a request would make a consumer skip messages.
 *
 * After SERVICE_NOT_AVAILABLE, producers try another broker and consumers keep their position. The clients that would misread any error get no
 * response; see `Command.misreadsError`.
 * @param named absent if the client does not name its broker, as Apache's client for Go 2.1.2 never does
 * @throws RequestRejected
 */
export function checkBrokerName(named: string | undefined, brokerName: string): void {
  if (named === undefined || named === brokerName || named === '') return;
  throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, `${WRONG_BROKER_REMARK}: it names ${named}, but has reached ${brokerName}`);
}

export function checkQueues(queues: readonly MessageQueue[], brokerName: string): void {
  for (const queue of queues) checkBrokerName(queue.brokerName, brokerName);
}

/** Checks the name in the header. A one-way send is exempt: its producer would not learn of the refusal, so the message would be lost. */
export function checkAddressee({ header, frame }: Request<Command>, brokerName: string): void {
  if ((frame.flag & FrameFlag.ONEWAY) !== 0 && sends.has(frame.code)) return;
  checkBrokerName((header as { readonly bname?: string }).bname, brokerName);
}
