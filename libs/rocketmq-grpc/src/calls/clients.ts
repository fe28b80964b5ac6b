import type { Client } from '../clients/client.js';
import { retryPolicyOf } from '../clients/retry-policy.js';
import { ClientType, Code } from '../wire/enums.js';
import { filterOf, groupOf, limited, topicOf } from '../wire/names.js';
import type { Decoded, Encodable } from '../wire/schema.js';
import { OK, refuse } from '../wire/status.js';
import { millisOf, timeOf } from '../wire/times.js';
import { isStillLoggedIn } from './login.js';
import { type CallParts, type Method, type NamedNeed, onGroup, onTopic, unary } from './method.js';
import { BATCH_SIZE_MAX } from './receive.js';

type Settings = Decoded<'Settings'>;

const UNDECIDED_GROUP = { consumeMessageOrderly: false, retryMaxTimes: 16, groupRetryPolicy: { type: 'CUSTOMIZED' } } as const;

const onGroupIfAny = ({ group }: { readonly group: Decoded<'Resource'> | null }): NamedNeed[] => (group?.name ? [onGroup(group)] : []);

function needsOf({ publishing, subscription, clientType }: Settings): NamedNeed[] {
  if (clientType === ClientType.LITE_PUSH_CONSUMER || clientType === ClientType.LITE_SIMPLE_CONSUMER)
    refuse(Code.NOT_IMPLEMENTED, 'lite topics are not supported');
  if (subscription !== null)
    return [onGroup(subscription.group), ...limited(subscription.subscriptions, 'topics').map(({ topic }) => onTopic(topic, 'Sub'))];
  if (publishing !== null) return limited(publishing.topics, 'topics').map((topic) => onTopic(topic, 'Pub'));
  return refuse(
    Code.UNRECOGNIZED_CLIENT_TYPE,
    'the client type is unknown, because its settings describe neither a producer nor a consumer',
  );
}

/** The values are the defaults of Apache's ProxyConfig. */
function producerSettings(topics: readonly Decoded<'Resource'>[], client: Client, { cluster, settings }: CallParts): Encodable<'Settings'> {
  for (const topic of topics) client.membership.publish(topicOf(topic));
  return {
    backoffPolicy: { maxAttempts: 3, exponentialBackoff: { initial: timeOf(10), max: timeOf(1000), multiplier: 2 } },
    publishing: { topics, maxBodySize: cluster.host.config.maxMessageSize, validateMessageType: settings.enableTopicMessageTypeCheck },
  };
}

async function consumerSettings(
  { group, subscriptions }: Decoded<'Subscription'>,
  clientType: Settings['clientType'],
  client: Client,
  { cluster, settings }: CallParts,
): Promise<Encodable<'Settings'>> {
  const { membership, identity } = client;
  const filters = subscriptions.map(({ topic, expression }) => filterOf(topicOf(topic), expression));
  // A missing topic is reported by its route.
  const route = filters[0] && (await cluster.route(filters[0].topic).catch(() => undefined));
  await membership.prepareGroup(
    groupOf(group),
    filters.map(({ topic }) => topic),
  );
  // A simple consumer may subscribe after its start. It uses no setting of its group, so its first receive can create the group.
  const isUndecided = filters.length === 0 && clientType === ClientType.SIMPLE_CONSUMER && cluster.host.config.autoCreateSubscriptionGroup;
  const config = isUndecided ? UNDECIDED_GROUP : await cluster.group(groupOf(group), route);
  membership.subscriptions.clear();
  for (const filter of filters) membership.subscribe(groupOf(group), filter);
  const longPollingTimeout = timeOf(settings.grpcClientConsumerMaxLongPollingTimeoutMillis);
  return {
    backoffPolicy: retryPolicyOf(config, identity.language !== 'NODE_JS'),
    subscription: { group, subscriptions, fifo: config.consumeMessageOrderly, receiveBatchSize: BATCH_SIZE_MAX, longPollingTimeout },
  };
}

/** Serves each message of the stream. The settings of a client are answered with the same settings, completed. */
const Telemetry: Method<'TelemetryCommand'> = {
  request: 'TelemetryCommand',
  needs: ({ settings }) => (settings === null ? [] : needsOf(settings)),
  async serve(command, { call, client }, parts) {
    if (command.settings === null) return client.telemetry.replied(command);
    const { clientType, accessPoint, requestTimeout, userAgent, publishing, subscription } = command.settings;
    const added =
      subscription === null
        ? producerSettings(publishing?.topics ?? [], client, parts)
        : await consumerSettings(subscription, clientType, client, parts);
    await client.membership.announceIfDue(true);
    client.requestTimeoutMs = millisOf(requestTimeout) ?? client.requestTimeoutMs;
    const settings = { clientType, accessPoint, requestTimeout, userAgent, metric: { on: false }, ...added };
    client.telemetry.open(call, settings, () => isStillLoggedIn(call, parts.cluster.host));
  },
};

export const clientMethods = {
  Telemetry,

  /** Any call shows that its client lives. */
  Heartbeat: unary('Heartbeat', onGroupIfAny, () => ({ status: OK })),

  NotifyClientTermination: unary('NotifyClientTermination', onGroupIfAny, (_, { client }, { clients }) => {
    clients.remove(client, 'left');
    return { status: OK };
  }),
};
