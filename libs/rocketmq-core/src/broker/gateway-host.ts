import type { ServerAccess } from '../auth/index.js';
import type { HostAddress, SubscriptionGroupConfig, TopicConfig } from '../protocol/index.js';
import type { ByteStream, NameServers, RemotingClient, RemotingServer } from '../remoting/index.js';
import type { BrokerConfig } from './config/broker-config.js';
import type { Parts, Runtime } from './parts.js';

/** What a broker offers to its gRPC gateway. A replica has a new one after each change of its role. */
export interface GatewayHost {
  readonly config: BrokerConfig;
  readonly runtime: Runtime;
  /** `ip:port`, as routes name this broker. */
  readonly address: string;
  readonly access: ServerAccess['control'];
  readonly nameServers: Pick<NameServers, 'invoke'> | undefined;
  /** Signs with the credentials of the broker, so it must not carry the requests of clients. */
  readonly client: Pick<RemotingClient, 'invoke'>;
  /** Undefined when the gateway has a process of its own. It then reaches this broker like any other. */
  readonly local: LocalBroker | undefined;
}

interface LocalBroker {
  topic(name: string): TopicConfig | undefined;
  /** Creates the group where `autoCreateSubscriptionGroup` allows it. */
  group(name: string, createOrderly?: boolean): SubscriptionGroupConfig | undefined;
  /** A remoting connection to this broker that seems to come from `clientAddress`. It closes at once when the broker has stopped. */
  connect(clientAddress: HostAddress): ByteStream;
}

export function gatewayHostOf(
  { config, runtime, address, access, nameServers, client, tables }: Parts,
  server: RemotingServer,
): GatewayHost {
  return {
    config,
    runtime,
    nameServers,
    client,
    address: address.identity.address,
    access: access.control,
    local: {
      topic: (name) => tables.topics.find(name),
      group: (name, createOrderly) => tables.groups.resolve(name, createOrderly),
      connect: (clientAddress) => server.connect(clientAddress, address.identity.storeHost),
    },
  };
}
