import { isPromise } from 'node:util/types';
import { messageOf, OperationFailed } from '../../base/index.js';
import { InvalidInput } from '../errors.js';

/**
 * Maps the address that a server advertises to the address to dial, both as `host:port`. An address without an entry is dialled as it is.
 * A function is called for each new connection, also to a name server, and must not be asynchronous.
 */
export type AddressMap = Readonly<Record<string, string>> | ((address: string) => string | null | undefined);

/** Returns undefined for an address that is not mapped. @throws OperationFailed with reason `connection` */
export type MapAddress = (address: string) => string | undefined;

/** @throws InvalidInput */
export function resolveAddressMap(map: AddressMap | null | undefined): MapAddress | undefined {
  if (map === undefined || map === null) return undefined;
  if (typeof map === 'function') return (address) => callMap(map, address);
  // A Map or a promise would pass for an object without entries.
  if (Object.prototype.toString.call(map) !== '[object Object]')
    throw new InvalidInput('addressMap', "addressMap must be a function, or an object such as { 'broker:10911': '127.0.0.1:20911' }");
  const targets = new Map(Object.entries(map).map(([from, to]) => [checked(from, 'a key'), checked(to, `the value for ${from}`)]));
  return (address) => targets.get(normalized(address) ?? address);
}

function callMap(map: (address: string) => unknown, address: string): string | undefined {
  try {
    const target = map(address);
    if (!isPromise(target)) return target === undefined || target === null ? undefined : checked(target, 'the result');
    target.catch(() => undefined);
    throw new InvalidInput('addressMap', 'the function must return an address, not a promise');
  } catch (cause) {
    // With this reason, callers try other servers and keep their messages, as they do when a tunnel is down.
    throw new OperationFailed('connection', `addressMap failed for ${address}: ${messageOf(cause)}`, { cause });
  }
}

function checked(value: unknown, what: string): string {
  const address = typeof value === 'string' ? normalized(value) : undefined;
  if (address !== undefined) return address;
  const found = typeof value === 'string' ? JSON.stringify(value) : `of type ${typeof value}`;
  throw new InvalidInput('addressMap', `addressMap expects addresses in the form host:port, but ${what} is ${found}`);
}

/** Host names ignore case, and brokers advertise IPv6 addresses with or without brackets. @returns undefined for an invalid address */
function normalized(address: string): string | undefined {
  const [, host = '', digits] = /^\[?(.+?)\]?:(\d{1,5})$/.exec(address) ?? [];
  const port = Number(digits);
  if (port < 1 || port > 65_535) return undefined;
  if (URL.canParse(`tcp://[${host.replace(/%[\w.-]+$/, '')}]`)) return `[${host}]:${port}`;
  return /^[\w.-]+$/.test(host) ? `${host.toLowerCase()}:${port}` : undefined;
}
