import { lookup } from 'node:dns/promises';
import { BlockList, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';

export const WILDCARDS: readonly string[] = ['0.0.0.0', '::'];

const familyOf = (ip: string) => (isIPv6(ip) ? 'ipv6' : 'ipv4');

/** Compares addresses and not their spellings. */
export function includesIp(ips: readonly string[], ip: string): boolean {
  const list = new BlockList();
  for (const one of ips) list.addAddress(one, familyOf(one));
  return list.check(ip, familyOf(ip));
}

export const isLoopbackIp = (ip: string): boolean => ip.startsWith('127.') || includesIp(['::1'], ip);

/** @returns nothing for a name that cannot be resolved */
export const ipsOf = async (host: string): Promise<string[]> =>
  (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => address);

export const externalIps = (): string[] =>
  Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.filter(({ internal }) => !internal).map(({ address }) => address),
  );
