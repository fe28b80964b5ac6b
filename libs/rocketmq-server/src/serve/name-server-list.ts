import { hostname } from 'node:os';
import { addressOf } from 'rocketmq-core/internal/broker';
import { OperationFailed } from 'rocketmq-core/internal/base';
import { endpointOf, outgoingTlsOptions, parseAddressList } from 'rocketmq-core/internal/remoting';
import { NodeFileSystem } from 'rocketmq-core/internal/runtime';
import type { NamesrvConfig } from 'rocketmq-core/namesrv';
import { externalIps, includesIp, ipsOf, isLoopbackIp, WILDCARDS } from '../broker/index.js';
import type { ServeSettings } from './serve-settings.js';

type OwnServer = Pick<NamesrvConfig, 'bindAddress' | 'listenPort'>;

/**
 * The name server listens at a `direct` address. The `advertised` one may belong to a router, and need not be reachable from inside. A `nearby`
 * one belongs to this machine, but the name server does not listen there.
 */
type Kind = 'direct' | 'advertised' | 'nearby' | 'other';

export interface NameServerList {
  /** Whether the name server of this process is the only one. */
  readonly isStandalone: boolean;
  /** The `namesrvAddr` for the broker, which always includes that name server. */
  readonly namesrvAddr: string;
}

const LOOPBACK_OF_WILDCARD: ReadonlyMap<string, string> = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

export const localAddress = (bindAddress: string, port: number): string =>
  addressOf({ text: LOOPBACK_OF_WILDCARD.get(bindAddress) ?? bindAddress }, port);

/**
 * A file from Apache RocketMQ, or the NAMESRV_ADDR of an operator's shell, may name the name server of this process or those of another cluster.
 * @throws OperationFailed `refused` when it names only others by what may be an accident, or when the own port is not known before the start
 */
export async function nameServerList(settings: ServeSettings, own: OwnServer): Promise<NameServerList> {
  const { bindAddress, listenPort } = own;
  if (listenPort === 0)
    throw new OperationFailed('refused', 'the name server needs a fixed port: remove its listenPort=0, and set namesrvPort');
  const listed = parseAddressList(settings.namesrvAddr);
  const kinds = await Promise.all(listed.map((address) => kindOf(address, settings.brokerIP1, own)));
  // Several servers can share a machine and a port, each on its own address.
  const isNearbyOwn = !settings.joinOtherNameServers && !kinds.includes('direct') && !kinds.includes('advertised');
  const others = listed.filter((_, at) => kinds[at] === 'other' || (kinds[at] === 'nearby' && !isNearbyOwn));
  if (others.length === 0) return { isStandalone: true, namesrvAddr: localAddress(bindAddress, listenPort) };
  if (others.length === listed.length && !settings.joinOtherNameServers)
    throw new OperationFailed(
      'refused',
      `namesrvAddr or the variable NAMESRV_ADDR names ${others.join(';')}, but not the name server of this process on port ${listenPort}. To run a separate system, remove the setting and unset the variable. To add this broker to that cluster, set joinOtherNameServers=true`,
    );
  const ownAddress = listed[kinds.indexOf('direct')] ?? unlistedAddress(settings, own);
  return { isStandalone: false, namesrvAddr: [ownAddress, ...others].join(';') };
}

async function kindOf(address: string, brokerIP1: string, { bindAddress, listenPort }: OwnServer): Promise<Kind> {
  const { host, port } = endpointOf(address);
  if (port !== listenPort) return 'other';
  const [ips, bound] = await Promise.all([ipsOf(host), ipsOf(bindAddress)]);
  const ofMachine = [...bound, ...externalIps(), ...WILDCARDS, '127.0.0.1', '::1'];
  const isWildcard = bound.some((ip) => includesIp(WILDCARDS, ip));
  // On a wildcard address, no other program can have the port on any loopback address.
  const isLocal = (ip: string) => includesIp(ofMachine, ip) || (isWildcard && isLoopbackIp(ip));
  // A name with addresses of several machines leads to any of them.
  const isOfMachine = ips.length > 0 && ips.every(isLocal);
  if (isOfMachine && (isWildcard || ips.some((ip) => includesIp(bound, ip)))) return 'direct';
  const isNamed = (name: string) => name.toLowerCase() === host.toLowerCase();
  if (isNamed(brokerIP1)) return 'advertised';
  return isOfMachine || isNamed(hostname()) ? 'nearby' : 'other';
}

/** Other name servers rule out one name for all certificates, so the own one is verified by the name that clients use. */
function unlistedAddress(settings: ServeSettings, { bindAddress, listenPort }: OwnServer): string {
  const tls = outgoingTlsOptions(settings, new NodeFileSystem());
  const verifiesHost = tls !== undefined && tls.rejectUnauthorized !== false && tls.servername === undefined;
  return localAddress((verifiesHost && settings.brokerIP1) || bindAddress, listenPort);
}
