// Codecs and interceptors run here and not in the relay, because they may read the context of the caller.
import type { BatchItemResult, SendResult } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import type { StoreMessages } from '../connection/send-scope.js';
import { assertGeneratedId, plainSendOptionsOf } from './message-options.js';
import { outgoingMessage, repeatableIdOf, type Draft } from './outgoing.js';

export async function storeOne(
  connection: RocketMQConnection,
  store: StoreMessages,
  draft: Draft,
  kind: 'send' | 'oneway' = 'send',
): Promise<SendResult> {
  store.admit(draft.options);
  if (kind === 'oneway') assertGeneratedId(draft.options, 'a one-way message');
  const options = plainSendOptionsOf(draft.options);
  const repeatableId = repeatableIdOf(draft, store.transaction);
  const encoded = await outgoingMessage(draft, connection);
  return connection.sends.beforeOutbox({ kind, messages: [encoded], shardingKey: options.shardingKey }, async ([message = encoded]) => {
    const [result] = await store.add([{ message, options, repeatableId }]);
    return result as SendResult;
  });
}

export async function storeBatch(
  connection: RocketMQConnection,
  store: StoreMessages,
  drafts: readonly Draft[],
): Promise<readonly BatchItemResult[]> {
  const options = drafts.map((draft) => plainSendOptionsOf(draft.options));
  const ids = drafts.map((draft) => repeatableIdOf(draft, store.transaction));
  const messages = await Promise.all(drafts.map(async (draft) => outgoingMessage(draft, connection)));
  return connection.sends.beforeOutbox({ kind: 'batch', messages }, async (changed) => {
    const results = await store.add(changed.map((message, at) => ({ message, options: options[at] ?? {}, repeatableId: ids[at] })));
    return results.map((result): BatchItemResult => ({ sent: true, result }));
  });
}
