import { vipPortOf } from 'rocketmq-core/internal/broker';
import { brokerAppSettings, type BrokerAppSettings } from '../broker-settings.js';

const PORT_STEP = 10;

export const hasChildren = ({ brokerProcesses, grpcProcess }: BrokerAppSettings): boolean => brokerProcesses > 1 || grpcProcess;

/** @param number of the broker, from 1 */
export const listenPortOf = ({ listenPort }: BrokerAppSettings, number: number): number =>
  listenPort === 0 ? 0 : listenPort + PORT_STEP * (number - 1);

/** The ports that a broker opens for its clients, if they are known before it starts. */
export const portsOf = (listenPort: number): number[] => [vipPortOf(listenPort) ?? 0, listenPort].filter((port) => port > 0);

/** @returns why the settings cannot be run in child processes, or undefined */
export function processProblem(settings: BrokerAppSettings): string | undefined {
  if (!hasChildren(settings)) return undefined;
  const { brokerProcesses: count } = settings;
  const option = count > 1 ? `brokerProcesses=${count}` : 'grpcProcess=true';
  if (settings.grpcProcess && settings.grpcServerPort < 0)
    return 'grpcProcess=true requires a gRPC port, but grpcServerPort=-1 disables it: remove one of the two settings';
  if (settings.namesrvAddr.trim() === '' && settings.namesrvEndpoint === '')
    return `${option} requires a name server, so that the processes can find each other: set namesrvAddr`;
  if (settings.authenticationEnabled && settings.innerClientAuthenticationCredentials === '')
    return `with ${option} and authenticationEnabled=true, the processes sign their requests to each other: set innerClientAuthenticationCredentials`;
  return count === 1 ? undefined : (replicationProblem(settings, option) ?? portProblem(settings, option));
}

function replicationProblem(settings: BrokerAppSettings, option: string): string | undefined {
  const signs = {
    enableControllerMode: settings.enableControllerMode,
    brokerRole: settings.brokerRole !== 'ASYNC_MASTER',
    haAllowedAddresses: settings.haAllowedAddresses !== '',
    haTlsEnable: settings.haTlsEnable,
  };
  const [key] = Object.entries(signs).find(([, isSet]) => isSet) ?? [];
  if (key !== undefined)
    return `${option} does not support replication, but ${key} makes this broker part of a replica set: start each replica with its own settings file`;
  return undefined;
}

function portProblem(settings: BrokerAppSettings, option: string): string | undefined {
  if (settings.listenPort === 0) return undefined;
  for (let number = 2; number <= settings.brokerProcesses; number++) {
    const port = listenPortOf(settings, number);
    if (brokerAppSettings.listenPort.parse(`${port}`) === undefined)
      return `with ${option}, broker ${number} would listen on port ${port}, which is out of range: lower listenPort`;
    const ports = portsOf(port);
    const key = (['managementPort', 'grpcServerPort', 'haListenPort'] as const).find((one) => ports.includes(settings[one]));
    if (key !== undefined)
      return `with ${option}, broker ${number} would use ports ${ports.join(' and ')}, but ${key} is set to ${settings[key]}: change ${key} or listenPort`;
  }
  return undefined;
}
