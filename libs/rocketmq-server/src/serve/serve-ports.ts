import { vipPortOf } from 'rocketmq-core/internal/broker';
import { OperationFailed } from 'rocketmq-core/internal/base';
import { createSystemNetwork, type Network } from 'rocketmq-core/internal/remoting';
import type { NamesrvConfig } from 'rocketmq-core/namesrv';
import { WILDCARDS } from '../broker/index.js';
import type { ServeSettings } from './serve-settings.js';

/**
 * The error of the socket would send the operator looking for another program, although this one has taken the port itself.
 * @param isGrpcPortGiven the default gRPC port gives way to any other
 * @throws OperationFailed `refused` when two servers of the process have the same port
 */
export function refuseSharedPorts(settings: ServeSettings, namesrv: NamesrvConfig, isGrpcPortGiven: boolean): void {
  const { bindAddress: host, listenPort } = settings;
  const uses = [
    {
      name: namesrv.listenPort === settings.namesrvPort ? 'namesrvPort' : "the name server's listenPort",
      host: namesrv.bindAddress,
      port: namesrv.listenPort,
    },
    { name: 'listenPort', host, port: listenPort },
    { name: 'listenPort minus 2', host, port: vipPortOf(listenPort) ?? 0 },
    { name: 'grpcServerPort', host, port: isGrpcPortGiven ? settings.grpcServerPort : 0 },
    { name: 'managementPort', host: settings.managementAddress, port: settings.managementPort },
    { name: 'consolePort', host: settings.consoleAddress, port: settings.consolePort },
  ].filter(({ port }) => port > 0);
  const overlap = (one: string, other: string) => one === other || WILDCARDS.includes(one) || WILDCARDS.includes(other);
  for (const [at, use] of uses.entries()) {
    const rival = uses.slice(at + 1).find((other) => other.port === use.port && overlap(other.host, use.host));
    if (rival !== undefined) throw new OperationFailed('refused', `${use.name} and ${rival.name} are both ${use.port}: change one of them`);
  }
}

/** The name server calls its port `listenPort`, which in the settings of this command is that of the broker. */
export function namingNamesrvPort(namesrvPort: number, network: Network = createSystemNetwork()): Network {
  return {
    ...network,
    listen: (endpoint, options) =>
      network.listen(endpoint, endpoint.port === namesrvPort ? { ...options, portSetting: 'namesrvPort' } : options),
  };
}
