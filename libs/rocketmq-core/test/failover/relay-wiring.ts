import { freeListenPort } from '../../testing/free-ports.js';
import { Relay } from './relay.js';
import type { Attachment, Ports, Wiring } from './wiring.js';

interface Host {
  readonly ports: Ports;
  /** To and from the other machines. */
  readonly relays: Relay[];
  readonly relayPorts: Record<number, number>;
}

async function link(from: Host, to: Host): Promise<void> {
  const relay = new Relay();
  from.relays.push(relay);
  to.relays.push(relay);
  const haPort = to.ports.broker + 1;
  for (const port of [...Object.values(to.ports), haPort]) from.relayPorts[port] = await relay.open(port);
}

/** Machines on loopback that reach each other through relays. Unlike network namespaces, this needs no privileges. */
export class RelayWiring implements Wiring {
  private readonly hosts: Host[] = [];

  async attach(): Promise<Attachment> {
    const ports = { broker: await freeListenPort(), nameServer: await freeListenPort(), controller: await freeListenPort() };
    const host: Host = { ports, relays: [], relayPorts: {} };
    await Promise.all(this.hosts.flatMap((other) => [link(host, other), link(other, host)]));
    this.hosts.push(host);
    const cut = () => host.relays.forEach((relay) => relay.cut());
    const heal = () => host.relays.forEach((relay) => relay.heal());
    return { host: '127.0.0.1', ports, launcher: [], relayPorts: host.relayPorts, cut, heal };
  }

  close(): void {
    for (const relay of new Set(this.hosts.flatMap(({ relays }) => relays))) relay.close();
  }
}
