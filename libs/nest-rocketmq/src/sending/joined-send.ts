// Codecs and interceptors run here and not in the relay, because they may read the context of the caller.
import { isProxy } from 'node:util/types';
import type { BatchItemResult, SendResult } from 'rocketmq-core/client';
import { withExcusedRejection } from '../common/excused-rejection.js';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import type { SendRoute, StoreMessages } from '../connection/send-route.js';
import { scopeOfSend } from '../connection/send-scope.js';
import { parseDestination } from './destination.js';
import { assertGeneratedId, hasOrder, plainSendOptionsOf } from './message-options.js';
import { outgoingMessage, repeatableIdOf, type Draft } from './outgoing.js';

/** An invalid destination is refused when the message is built. */
function topicOf({ destination }: Draft): string {
  try {
    return parseDestination(destination).topic;
  } catch {
    return '';
  }
}

/** The way into the outbox, if the messages of one call belong to a transaction, or must not overtake those that wait there. */
export function routeOf(connection: RocketMQConnection, drafts: readonly Draft[]): SendRoute<RocketMQConnection> | undefined {
  const { sendOrder: order } = connection;
  const scope = scopeOfSend();
  if (scope !== undefined || order === undefined) return scope;
  const ordered = drafts.find(({ options }) => hasOrder(options) && options.selector === undefined);
  if (ordered === undefined) return undefined;
  const topic = topicOf(ordered);
  const route = order.routeOf(connection, topic, ordered.patience);
  if (route === undefined) return undefined;
  // The caller's code does not show that this send needs the database, so no failure of it may end the process.
  const report = (error: unknown, isAwaited: boolean | undefined) => {
    if (isAwaited !== true) connection.unwrap().failedSends.report('a send has failed; await it to handle the error', topic, error);
    return isAwaited !== true;
  };
  return { join: (...send) => withExcusedRejection(route.join(...send), report, isProxy(connection)) };
}

/** For a request or a transactional message, which the outbox cannot store. @returns undefined if it can leave at once */
export function turnOf(connection: RocketMQConnection, draft: Draft): Promise<void> | undefined {
  const { options } = draft;
  return hasOrder(options) ? connection.sendOrder?.turnOf(connection, topicOf(draft), String(options.shardingKey), options) : undefined;
}

export async function storeOne(
  connection: RocketMQConnection,
  store: StoreMessages,
  draft: Draft,
  kind: 'send' | 'oneway' = 'send',
): Promise<SendResult> {
  if (kind === 'oneway') assertGeneratedId(draft.options, 'a one-way message');
  const options = plainSendOptionsOf(draft.options);
  const repeatableId = repeatableIdOf(draft, store.transaction);
  const encoded = await outgoingMessage(draft, connection);
  if (hasOrder(draft.options)) store.keepOrder(encoded.topic);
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
  if (drafts.some((draft) => hasOrder(draft.options))) store.keepOrder(messages[0]?.topic ?? '');
  return connection.sends.beforeOutbox({ kind: 'batch', messages }, async (changed) => {
    const results = await store.add(changed.map((message, at) => ({ message, options: options[at] ?? {}, repeatableId: ids[at] })));
    return results.map((result): BatchItemResult => ({ sent: true, result }));
  });
}
