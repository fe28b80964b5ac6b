import { NameServers, nameServerSource, type RemotingClient } from '../../remoting/index.js';
import type { Clock, Logger, Random } from '../../runtime/index.js';
import type { BrokerConfig } from '../config/broker-config.js';

export function nameServersOf(
  { namesrvAddr: addresses, namesrvEndpoint: endpoint }: BrokerConfig,
  client: RemotingClient,
  { clock, logger, random }: { readonly clock: Clock; readonly logger: Logger; readonly random: Random },
): NameServers | undefined {
  if (addresses.trim() === '' && endpoint === '') return undefined;
  return new NameServers({ source: nameServerSource({ addresses, endpoint }), client, clock, logger, random });
}
