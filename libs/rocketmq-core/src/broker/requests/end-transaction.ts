import { FROM_GRPC_CLIENT, need, ResponseCode, transactionType, type EndTransaction } from '../../protocol/index.js';
import type { Handler } from '../../remoting/index.js';
import { refusal } from '../sending/append-reply.js';
import { TransactionEnds, type TransactionEndsOptions } from '../transactions/transaction-ends.js';
import type { RequestParts } from './serve.js';

export interface EndTransactionOptions extends TransactionEndsOptions {
  readonly checkTopic: RequestParts['checkTopic'];
  readonly transactions: TransactionEndsOptions['transactions'] & Pick<RequestParts['transactions'], 'noteAnswer'>;
}

const NO_EXT: ReadonlyMap<string, string> = new Map();

/** END_TRANSACTION. As Java: EndTransactionProcessor. */
export function endTransaction(options: EndTransactionOptions): Handler<typeof EndTransaction> {
  const { logger, checkTopic } = options;
  const ends = new TransactionEnds(options);
  return async (request) => {
    const { header, peer, frame } = request;
    const verdict = transactionType(need(header, 'commitOrRollback'));
    const { producerGroup: group, tranStateTableOffset: queueOffset, fromTransactionCheck: isChecked = false } = header;
    if (group !== undefined && queueOffset !== undefined) options.transactions.noteAnswer(group, queueOffset);
    if (verdict !== 'commit' && verdict !== 'rollback') {
      // As Java: the transaction stays as it is, and the broker asks the producer again.
      logger.log('debug', 'failed to end a transaction, so it remains open', { peer: peer.address, group, remark: frame.remark });
      return { code: ResponseCode.SUCCESS };
    }
    const physicalOffset = need(header, 'commitLogOffset');
    const reportsOutcome = frame.ext?.get(FROM_GRPC_CLIENT) === 'true';
    const claim = {
      group,
      queueOffset,
      physicalOffset,
      isChecked,
      messageId: header.msgId,
      reportsOutcome,
      checkTopic: (topic: string) => checkTopic(request, topic),
    };
    const refused = await ends.end(claim, verdict);
    return refused === undefined ? { code: ResponseCode.SUCCESS } : { code: refusal(refused, NO_EXT).code, remark: refused.reason };
  };
}
