import { RequestRejected } from '../../base/index.js';
import {
  type Command,
  FrameFlag,
  type MessageQueue,
  RequestCode,
  ResponseCode,
  SysFlag,
  WRONG_BROKER_REMARK,
} from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';

const sends: ReadonlySet<number> = new Set([
  RequestCode.SEND_MESSAGE,
  RequestCode.SEND_MESSAGE_V2,
  RequestCode.SEND_BATCH_MESSAGE,
  RequestCode.SEND_REPLY_MESSAGE,
  RequestCode.SEND_REPLY_MESSAGE_V2,
]);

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

/** Checks the name in the header. */
export function checkAddressee(request: Request<Command>, brokerName: string): void {
  const { bname } = request.header as { readonly bname?: string };
  if (bname !== brokerName && !isExemptSend(request)) checkBrokerName(bname, brokerName);
}

/**
 * The producer of a one-way send would not learn of a refusal, so its message would be lost. Java repeats a failed asynchronous send at another
 * broker without changing the name in its header (MQClientAPIImpl.onExceptionImpl). Of its sends, only a half message is certain to be synchronous.
 */
function isExemptSend({ header, frame }: Request<Command>): boolean {
  if (!sends.has(frame.code)) return false;
  const { sysFlag = 0 } = header as { readonly sysFlag?: number };
  return (frame.flag & FrameFlag.ONEWAY) !== 0 || (frame.language === 'JAVA' && (sysFlag & SysFlag.TRANSACTION_PREPARED) === 0);
}
