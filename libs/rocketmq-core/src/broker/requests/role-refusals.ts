import * as protocol from '../../protocol/index.js';
import type { Role } from '../roles/role.js';
import type { BrokerRoute } from './serve.js';

const { SYSTEM_BUSY, SYSTEM_ERROR, SLAVE_NOT_AVAILABLE, SERVICE_NOT_AVAILABLE } = protocol.ResponseCode;

const topicAndGroupChanges: readonly protocol.Command[] = [
  protocol.UpdateAndCreateTopic,
  protocol.UpdateAndCreateTopicList,
  protocol.DeleteTopicInBroker,
  protocol.UpdateAndCreateSubscriptiongroup,
  protocol.UpdateAndCreateSubscriptiongroupList,
  protocol.DeleteSubscriptiongroup,
];

/** What operators change in the tables that slaves copy. */
const tableChanges: ReadonlySet<protocol.Command> = new Set([
  ...topicAndGroupChanges,
  protocol.InvokeBrokerToResetOffset,
  protocol.CloneGroupOffset,
  protocol.AuthCreateUser,
  protocol.AuthUpdateUser,
  protocol.AuthDeleteUser,
  protocol.AuthCreateAcl,
  protocol.AuthUpdateAcl,
  protocol.AuthDeleteAcl,
]);

const slaveRefusals: readonly (readonly [code: number, remark: string, commands: readonly protocol.Command[]])[] = [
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
  [SYSTEM_ERROR, 'this broker is a slave: change topics and groups at the master', topicAndGroupChanges],
];

/** The route as a slave serves it. */
export function slaveRoute(route: BrokerRoute): BrokerRoute {
  // mqadmin sends this to every broker. A slave may not know a new topic yet, and removes queues when the master has done so.
  if (route.command === protocol.CleanUnusedTopic) return { ...route, handler: () => ({ code: protocol.ResponseCode.SUCCESS }) };
  const [code, remark] = slaveRefusals.find(([, , commands]) => commands.includes(route.command)) ?? [];
  return code === undefined ? route : { ...route, handler: () => ({ code, remark }) };
}

/** The route as a master serves it. */
export function masterRoute(route: BrokerRoute, role: Pick<Role, 'isCutOff'>): BrokerRoute {
  if (!tableChanges.has(route.command)) return route;
  const remark = 'this master reaches none of its in-sync slaves, so a fail-over would undo the change';
  return { ...route, handler: (request) => (role.isCutOff === true ? { code: SERVICE_NOT_AVAILABLE, remark } : route.handler(request)) };
}
