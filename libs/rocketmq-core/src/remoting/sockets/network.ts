import type { ByteStream } from '../byte-stream.js';
import { dial, type DialOptions, type Endpoint } from './dial.js';
import { HostNames } from './host-names.js';
import { listen, type Listener, type ListenOptions } from './listen.js';

/** The port to the network. */
export interface Network {
  /** Port 0 takes a free port. @throws OperationFailed with reason `io` when the address cannot be bound */
  listen(endpoint: Endpoint, options: ListenOptions): Promise<Listener>;
  /** @throws OperationFailed with reason `connection`, `timeout` or `closed` */
  dial(endpoint: Endpoint, options: DialOptions): Promise<ByteStream>;
}

/** TCP sockets of the operating system. All connections of a server or client share one, and with it their lookups of host names. */
export function createSystemNetwork(): Network {
  const names = new HostNames();
  return { listen, dial: (endpoint, options) => dial(endpoint, options, names) };
}

/** The same without a memory: each connection looks up its host name. */
export const systemNetwork: Network = { listen, dial: (endpoint, options) => dial(endpoint, options, new HostNames()) };
