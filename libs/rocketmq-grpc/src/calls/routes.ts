import { isIP } from 'node:net';
import { endpointOf } from 'rocketmq-core/internal/remoting';
import { isReadable, isWriteable, MASTER_ID, queuesOf, type QueueData } from 'rocketmq-core/internal/protocol';
import type { ClientIdentity } from '../cluster/broker-link.js';
import type { Call } from '../server/call.js';
import { AddressScheme, Code, MessageType, Permission } from '../wire/enums.js';
import { groupOf, NAME_LENGTH_MAX, topicOf } from '../wire/names.js';
import type { Decoded } from '../wire/schema.js';
import { OK, refuse } from '../wire/status.js';
import { onTopic, toConsume, unary } from './method.js';

/** Each queue of a route repeats them. */
const ADDRESSES_MAX = 32;
const schemes: Readonly<Record<number, number>> = { 4: AddressScheme.IPv4, 6: AddressScheme.IPv6 };
const prioritySince: Readonly<Record<string, string>> = { JAVA: '5.2.0', DOTNET: '5.2.2' };

/** Every gateway serves all queues, so each queue names the endpoints that the client has used. They are right behind any port mapping. */
function endpointsOf(given: Decoded<'Endpoints'> | null, call: Call): Decoded<'Endpoints'> {
  const endpoints = given !== null && given.addresses.length > 0 ? given : authorityOf(call);
  if (endpoints.addresses.length > ADDRESSES_MAX || endpoints.addresses.some(({ host }) => host.length > NAME_LENGTH_MAX))
    refuse(
      Code.ILLEGAL_ACCESS_POINT,
      `at most ${ADDRESSES_MAX} endpoints are allowed, with host names of at most ${NAME_LENGTH_MAX} characters`,
    );
  return endpoints;
}

function authorityOf(call: Call): Decoded<'Endpoints'> {
  try {
    const address = endpointOf(call.header(':authority'));
    return { scheme: schemes[isIP(address.host)] ?? AddressScheme.DOMAIN_NAME, addresses: [address] };
  } catch {
    return refuse(Code.ILLEGAL_ACCESS_POINT, 'the request contains no endpoints');
  }
}

/** The SDKs for Java and C# throw for a type that they do not know. The others keep the numbers as they are. */
function knowsPriority({ language, version }: ClientIdentity): boolean {
  const since = prioritySince[language];
  return since === undefined || (/^\d/.test(version) && version.localeCompare(since, 'en', { numeric: true }) >= 0);
}

function acceptedTypes(topicType: string, client: ClientIdentity): number[] {
  const { NORMAL, FIFO, DELAY, TRANSACTION, PRIORITY } = MessageType;
  if (Object.hasOwn(MessageType, topicType)) return [MessageType[topicType as keyof typeof MessageType]];
  return [NORMAL, FIFO, DELAY, TRANSACTION, ...(knowsPriority(client) ? [PRIORITY] : [])];
}

function permissionOf({ perm, readQueueNums, writeQueueNums }: QueueData, queueId: number): number {
  const mayWrite = isWriteable(perm) && queueId < writeQueueNums;
  if (isReadable(perm) && queueId < readQueueNums) return mayWrite ? Permission.READ_WRITE : Permission.READ;
  return mayWrite ? Permission.WRITE : Permission.NONE;
}

const idsBelow = (count: number): number[] => queuesOf('', '', count).map(({ queueId }) => queueId);

/** Only masters are listed, because the SDKs for Go and Rust would use the queues of slaves too. */
const queueOf = (row: QueueData, id: number, topic: Decoded<'Resource'> | null, endpoints: Decoded<'Endpoints'>) => ({
  topic,
  id,
  permission: permissionOf(row, id),
  broker: { name: row.brokerName, id: MASTER_ID, endpoints },
});

export const routeMethods = {
  QueryRoute: unary(
    'QueryRoute',
    ({ topic }) => [onTopic(topic, 'Pub', 'Sub')],
    async (request, { call, client }, { cluster }) => {
      const endpoints = endpointsOf(request.endpoints, call);
      const route = await cluster.route(topicOf(request.topic), 0);
      const acceptMessageTypes = acceptedTypes(await cluster.typeOf(route), client.identity);
      const messageQueues = route.brokers.flatMap((row) =>
        idsBelow(Math.max(row.readQueueNums, row.writeQueueNums)).map((id) => ({
          ...queueOf(row, id, request.topic, endpoints),
          acceptMessageTypes,
        })),
      );
      if (client.identity.language === 'NODE_JS' && !client.link.isClosing) client.telemetry.repeatSettingsSoon();
      return { status: OK, messageQueues };
    },
  ),

  /** A push consumer makes one receive at a time for each assignment. In an ordered group a slow message would so hold up all queues of its broker. */
  QueryAssignment: unary('QueryAssignment', toConsume, async (request, { call, client }, { cluster }) => {
    const endpoints = endpointsOf(request.endpoints, call);
    const route = await cluster.route(topicOf(request.topic));
    await client.membership.prepareGroup(groupOf(request.group), [route.topic]);
    const { consumeMessageOrderly } = await cluster.group(groupOf(request.group), route);
    const assignments = route.brokers
      .filter(({ brokerName }) => route.readable.includes(brokerName))
      .flatMap((row) =>
        (consumeMessageOrderly ? idsBelow(row.readQueueNums) : [-1]).map((id) => ({
          messageQueue: queueOf(row, id, request.topic, endpoints),
        })),
      );
    return assignments.length > 0 ? { status: OK, assignments } : refuse(Code.FORBIDDEN, `the topic ${route.topic} has no readable queue`);
  }),
};
