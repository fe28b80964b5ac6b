import type { Logger } from 'rocketmq-core/internal/runtime';
import type { BrokerAppSettings } from './broker-settings.js';
import { externalIps, includesIp, ipsOf, isLoopbackIp, WILDCARDS } from './ip-addresses.js';

type Settings = Pick<BrokerAppSettings, 'bindAddress' | 'namesrvAddr' | 'namesrvEndpoint'>;

/**
 * An address that belongs to no interface of this machine is usually translated by a router or a container engine. Those can reach any address of
 * the broker except a loopback address.
 */
async function isClosed(advertisedHost: string, bindAddress: string): Promise<boolean> {
  const [advertised, bound] = await Promise.all([ipsOf(advertisedHost), ipsOf(bindAddress)]);
  if (advertised.length === 0 || bound.length === 0) return false;
  if (bound.some((ip) => includesIp([...WILDCARDS, ...advertised], ip))) return false;
  return bound.every(isLoopbackIp) || advertised.every((ip) => includesIp(externalIps(), ip));
}

/**
 * Warns of settings with which a broker is ready, but no client finds or reaches it. They are not refused, because a tunnel needs them.
 * @param address the `host:port` that the broker advertises
 */
export async function warnIfUnreachable({ bindAddress, namesrvAddr, namesrvEndpoint }: Settings, address: string, logger: Logger) {
  if (namesrvAddr.trim() === '' && namesrvEndpoint === '')
    logger.log(
      'warn',
      'no name server is configured, so clients cannot find this broker: set namesrvAddr, for example with -n 127.0.0.1:9876',
    );
  const host = address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
  if (await isClosed(host, bindAddress))
    logger.log(
      'warn',
      `the broker advertises ${address} but listens only on ${bindAddress}, so clients cannot connect unless that port is forwarded: set bindAddress to 0.0.0.0 or to the address in brokerIP1`,
    );
}
