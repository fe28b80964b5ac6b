import {
  compareText,
  decodeQueryAssignmentRequestBody,
  decodeSetMessageRequestModeRequestBody,
  encodeMessageRequestModeSerializeWrapper,
  encodeQueryAssignmentResponseBody,
  GetAllMessageRequestMode,
  isRetryTopic,
  QueryAssignment,
  ResponseCode,
  SetMessageRequestMode,
  shareAveragely,
  shareByCircle,
  type MessageQueue,
  type MessageRequestMode,
  type QueryAssignmentRequestBody,
} from '../../protocol/index.js';
import { decodeRequestBody } from './request-body.js';
import { partly, serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker, modeChange } from './served-by.js';

/** In a POP: every queue of the broker. */
const ANY_QUEUE = -1;
/** Without a list the client keeps the queues that it has; an empty list would take them away. */
const NO_ASSIGNMENT = '{}';

/** The strategies that Apache's broker knows. */
const strategies = new Map([
  ['AVG', shareAveragely],
  ['AVG_BY_CIRCLE', shareByCircle],
]);

/** Requests of clients that leave the sharing of queues to the broker, and of administrators about them. As Java: QueryAssignmentProcessor. */
export const assignmentRequests = {
  QueryAssignment: partly(
    '`popShareQueueNum` has no effect: every member of a POP consumer group is assigned all queues',
    serve(QueryAssignment, 'consumerManage', anyBroker, async ({ body }, { routes, modes, consumers, config }) => {
      const query = decodeRequestBody(decodeQueryAssignmentRequestBody, body);
      const { topic, consumerGroup } = query;
      const queues = await routes.readableQueues(topic);
      const mode = modes.find(topic, consumerGroup) ?? (isRetryTopic(topic) ? 'PULL' : config.defaultMessageRequestMode);
      const assigned = queues && assign(queues, query, mode, consumers);
      if (assigned === undefined) return { code: ResponseCode.SUCCESS, body: Buffer.from(NO_ASSIGNMENT) };
      const messageQueueAssignments = assigned.map((messageQueue) => ({ messageQueue, mode }));
      return { code: ResponseCode.SUCCESS, body: encodeQueryAssignmentResponseBody({ messageQueueAssignments }) };
    }),
  ),

  SetMessageRequestMode: serve(SetMessageRequestMode, 'admin', modeChange, async (request, { topics, groups, modes, modesSaved }) => {
    const row = decodeRequestBody(decodeSetMessageRequestModeRequestBody, request.body);
    const { topic, consumerGroup } = row;
    if (isRetryTopic(topic))
      return { code: ResponseCode.NO_PERMISSION, remark: `topic[${topic}] is a retry topic, which can be consumed only in pull mode` };
    if (topics.find(topic) === undefined) return { code: ResponseCode.TOPIC_NOT_EXIST, remark: `topic[${topic}] not exist` };
    if (groups.resolve(consumerGroup) === undefined)
      return { code: ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, remark: `group[${consumerGroup}] not exist` };
    request.subject = modes.has(row) ? 'unchanged' : { ...row };
    modes.put(row);
    await modesSaved();
    return { code: ResponseCode.SUCCESS };
  }),

  GetAllMessageRequestMode: serve(GetAllMessageRequestMode, 'admin', anyBroker, (_, { modes }) => ({
    code: ResponseCode.SUCCESS,
    body: encodeMessageRequestModeSerializeWrapper(modes.snapshot()),
  })),
} satisfies Requests<'routes' | 'modes' | 'modesSaved' | 'consumers' | 'topics' | 'groups' | 'config'>;

/** @returns undefined for an unknown group or strategy */
function assign(
  queues: readonly MessageQueue[],
  { consumerGroup, clientId, messageModel, strategyName = '' }: QueryAssignmentRequestBody,
  mode: MessageRequestMode,
  consumers: RequestParts['consumers'],
): readonly MessageQueue[] | undefined {
  if (messageModel === 'BROADCASTING') return queues;
  const members = consumers.find(consumerGroup)?.members;
  const share = strategies.get(strategyName);
  if (members === undefined || share === undefined) return undefined;
  if (mode === 'POP') return queues.filter(({ queueId }) => queueId === 0).map((queue) => ({ ...queue, queueId: ANY_QUEUE }));
  const clientIds = [...new Set([...members.values()].map((member) => member.clientId))].sort(compareText);
  return clientIds.includes(clientId) ? share({ clientId, queues, clientIds }) : [];
}
