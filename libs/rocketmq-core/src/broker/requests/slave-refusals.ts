import * as protocol from '../../protocol/index.js';
import type { BrokerRoute } from './serve.js';

const { SYSTEM_BUSY, SYSTEM_ERROR, SLAVE_NOT_AVAILABLE } = protocol.ResponseCode;

const refusals: readonly (readonly [code: number, remark: string, commands: readonly protocol.Command[]])[] = [
  // As Java: SendMessageProcessor.rejectRequest. Producers try another broker.
  [
    SYSTEM_BUSY,
    'this broker is a slave: send to the master',
    [
      protocol.SendMessage,
      protocol.SendMessageV2,
      protocol.SendBatchMessage,
      protocol.ConsumerSendMsgBack,
      protocol.SendReplyMessage,
      protocol.SendReplyMessageV2,
    ],
  ],
  [SLAVE_NOT_AVAILABLE, 'this broker is a slave: ask the master', [protocol.RecallMessage, protocol.ResumeCheckHalfMessage]],
  // Java accepts these, and its next copy of the tables undoes them.
  [
    SYSTEM_ERROR,
    'this broker is a slave: change topics and groups at the master',
    [
      protocol.UpdateAndCreateTopic,
      protocol.UpdateAndCreateTopicList,
      protocol.DeleteTopicInBroker,
      protocol.UpdateAndCreateSubscriptiongroup,
      protocol.UpdateAndCreateSubscriptiongroupList,
      protocol.DeleteSubscriptiongroup,
    ],
  ],
];

/** The route as a slave serves it. */
export function slaveRoute(route: BrokerRoute): BrokerRoute {
  // mqadmin sends this to every broker. A slave may not know a new topic yet, and removes queues when the master has done so.
  if (route.command === protocol.CleanUnusedTopic) return { ...route, handler: () => ({ code: protocol.ResponseCode.SUCCESS }) };
  const [code, remark] = refusals.find(([, , commands]) => commands.includes(route.command)) ?? [];
  return code === undefined ? route : { ...route, handler: () => ({ code, remark }) };
}
