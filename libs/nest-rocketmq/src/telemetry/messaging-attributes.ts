/** Attribute names of OpenTelemetry's semantic conventions for messaging, version 1.45. They are not stable yet. */
export const Messaging = {
  SYSTEM: 'messaging.system',
  OPERATION_NAME: 'messaging.operation.name',
  OPERATION_TYPE: 'messaging.operation.type',
  DESTINATION: 'messaging.destination.name',
  PARTITION: 'messaging.destination.partition.id',
  GROUP: 'messaging.consumer.group.name',
  MESSAGE_COUNT: 'messaging.batch.message_count',
  MESSAGE_ID: 'messaging.message.id',
  CONVERSATION_ID: 'messaging.message.conversation_id',
  NAMESPACE: 'messaging.rocketmq.namespace',
  MESSAGE_GROUP: 'messaging.rocketmq.message.group',
  TAG: 'messaging.rocketmq.message.tag',
  KEYS: 'messaging.rocketmq.message.keys',
  TYPE: 'messaging.rocketmq.message.type',
  DELAY_LEVEL: 'messaging.rocketmq.message.delay_time_level',
  DELIVERY_TIMESTAMP: 'messaging.rocketmq.message.delivery_timestamp',
  SERVER_ADDRESS: 'server.address',
  SERVER_PORT: 'server.port',
  ERROR_TYPE: 'error.type',
} as const;

/** The attributes of every span and every measurement. */
export function operationAttributes(name: string, type: 'send' | 'process', topic: string): Record<string, string> {
  return {
    [Messaging.SYSTEM]: 'rocketmq',
    [Messaging.OPERATION_NAME]: name,
    [Messaging.OPERATION_TYPE]: type,
    [Messaging.DESTINATION]: topic,
  };
}

/** @param address `host:port` of a broker */
export function serverAttributes(address: string): Record<string, string | number> {
  const colon = address.lastIndexOf(':');
  return { [Messaging.SERVER_ADDRESS]: address.slice(0, colon), [Messaging.SERVER_PORT]: Number(address.slice(colon + 1)) };
}

/** Prefix of metrics and attributes that the conventions do not define. */
export const PREFIX = 'nest_rocketmq';

/** The name of the connection, because two clusters may have equal topics and groups. */
export const CONNECTION_NAME = `${PREFIX}.connection`;
