export { bindProblem, isLoopback } from './bind-policy.js';
export type { ByteStream, StreamListener } from './byte-stream.js';
export { endpointOf, RemotingClient } from './client.js';
export { defaultLimits, type RemotingLimits } from './config.js';
export { apacheLaneCapacities, Lanes, type LaneFigures, type LaneRules } from './lanes.js';
export type { Refusal } from './dispatcher.js';
export { GRPC_AT_REMOTING_PORT } from './grpc-knock.js';
export type { ClientHook, ServerHook } from './hooks.js';
export { LaterReply, settleWith } from './later-reply.js';
export { parseAddressList } from './name-server-selection.js';
export { NameServers, nameServerSource, type NameServerSource } from './name-servers.js';
export { route, type Answer, type CallOptions, type Handler, type Peer, type Request, type Route } from './ports.js';
export { RefusalLog } from './refusal-log.js';
export type { Reply } from './reply.js';
export { RemotingServer } from './server.js';
export { CertificateLoop } from './sockets/certificate-loop.js';
export { isConnectionRefused, type DialOptions, type Endpoint } from './sockets/dial.js';
export type { Listener, ListenOptions } from './sockets/listen.js';
export { createSystemNetwork, systemNetwork, type Network } from './sockets/network.js';
export { TlsClient, type TlsClientOptions } from './sockets/tls-client.js';
export { TlsServer } from './sockets/tls-server.js';
export {
  certPath,
  clientTlsOptions,
  tlsClientOf,
  keyPath,
  materialOf,
  outgoingTls,
  password,
  tlsSettings,
  withConfigFile,
  type TlsSettings,
} from './tls-settings.js';
export { Budget } from './budget.js';
export { withLimitedWarnings } from './limited-warnings.js';
export { bind } from './sockets/listen.js';
export { outgoingTlsOptions } from './tls-settings.js';
