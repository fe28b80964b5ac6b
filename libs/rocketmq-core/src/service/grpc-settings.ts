import { bool, int, text, type SettingsOf } from '../base/index.js';
import { GRPC_AT_REMOTING_PORT } from '../remoting/index.js';
import type { Logger } from '../runtime/index.js';

/** The gRPC gateway of a broker, with the names of Apache's ProxyConfig. The table is here because the gateway is an optional package. */
export const grpcSettings = {
  grpcServerPort: int(
    8081,
    'gRPC port for the 5.x SDKs. A value of 0 selects any free port. By contrast, -1 disables gRPC. If this setting is omitted, the default port is opened only if it is free and bindAddress is a loopback address.',
    { min: -1, max: 65_535 },
  ),
  grpcNamespace: text(
    '',
    'The one namespace in which gRPC clients may use topics and groups under their plain names. Clients in any other namespace must begin these names with their namespace and %. Apache RocketMQ does not have this setting.',
  ),
  enableTopicMessageTypeCheck: bool(true, 'Whether a topic with the attribute message.type rejects gRPC messages of other types.'),
  minInvisibleTimeMillsForRecv: int(10_000, 'Minimum invisible time that a simple consumer may request.', { unit: 'ms', min: 0 }),
  grpcClientConsumerMaxLongPollingTimeoutMillis: int(20_000, 'Maximum time that a receive request waits for a message.', {
    unit: 'ms',
    min: 1000,
    max: 100_000,
  }),
  grpcClientsMax: int(
    10_000,
    'Maximum number of producers and consumers connected to this gateway. Apache RocketMQ does not have this setting.',
    { min: 1 },
  ),
} as const;

export type GrpcSettings = SettingsOf<typeof grpcSettings>;

/** Adds the address of the gateway in this process to the log line about a gRPC client at a remoting port. */
export function withGrpcEndpoint(logger: Logger, endpoint: () => string | undefined): Logger {
  return {
    lostLines: logger.lostLines,
    log: (level, message, fields) =>
      logger.log(level, message, fields?.reason === GRPC_AT_REMOTING_PORT ? { ...fields, grpcEndpoint: endpoint() ?? 'closed' } : fields),
  };
}
