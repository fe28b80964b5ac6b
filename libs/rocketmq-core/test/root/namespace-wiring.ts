import { randomBytes, randomInt } from 'node:crypto';
import type { Attachment, Wiring } from '../failover/wiring.js';
import { run } from './system.js';

const PORTS = { nameServer: 9876, controller: 9878, broker: 10_911 };
/** No interface has this address, so frames to it vanish. A blackhole route would report an error to the sender. */
const UNUSED_MAC = '02:00:00:00:00:00';

interface Host {
  readonly namespace: string;
  readonly address: string;
}

const ip = (command: string) => run('ip', command.split(' '));

/** @returns the first three bytes of an unused /24 in the range that RFC 2544 reserves for tests */
async function freeSubnet(): Promise<string> {
  const routes = await ip('-4 route');
  const free = Array.from({ length: 256 }, (_, i) => `198.18.${i}`).filter((subnet) => !routes.includes(`${subnet}.`));
  const subnet = free[randomInt(Math.max(1, free.length))];
  if (subnet === undefined) throw new Error('every subnet of 198.18.0.0/16 is in use');
  return subnet;
}

/**
 * A network namespace for each machine, joined by a bridge in a further one. The test process has the first address of the subnet.
 * The machines have no route out of it.
 */
export class NamespaceWiring implements Wiring {
  /** Names the namespace of the bridge, and the interface of the test process. */
  private readonly name = `rmq-${randomBytes(4).toString('hex')}`;
  private readonly hosts: Host[] = [];
  private readonly removals: string[] = [];
  private subnet: string | undefined;

  async ownAddress(): Promise<string> {
    return `${(this.subnet ??= await this.addBridge())}.1`;
  }

  async attach(): Promise<Attachment> {
    this.subnet ??= await this.addBridge();
    const number = this.hosts.length + 2;
    const host = { namespace: `${this.name}-${number}`, address: `${this.subnet}.${number}` };
    const { namespace, address } = host;
    this.hosts.push(host);
    await this.addNamespace(namespace);
    await ip(`-n ${namespace} link add eth0 type veth peer name port${number} netns ${this.name}`);
    await ip(`-n ${this.name} link set port${number} master bridge0 up`);
    await ip(`-n ${namespace} address add ${address}/24 dev eth0`);
    for (const link of ['lo', 'eth0']) await ip(`-n ${namespace} link set ${link} up`);
    // `ip netns exec` would also copy the mounts, and so keep the disks of the other machines mounted through their power cuts.
    const launcher = ['nsenter', `--net=/var/run/netns/${namespace}`];
    const cut = () => this.changeNeighbours(host, (peer) => `replace ${peer} lladdr ${UNUSED_MAC}`);
    const heal = () => this.changeNeighbours(host, (peer) => `delete ${peer}`);
    return { host: address, ports: PORTS, launcher, relayPorts: {}, cut, heal };
  }

  /** Drops all traffic from the test process to the machines that have been attached so far. They still reach each other. */
  async hideMachines(): Promise<void> {
    for (const { address } of this.hosts) await ip(`neighbour replace ${address} lladdr ${UNUSED_MAC} dev ${this.name}`);
  }

  async close(): Promise<void> {
    for (const command of this.removals.splice(0).reverse()) await ip(command);
  }

  private async addNamespace(name: string): Promise<void> {
    await ip(`netns add ${name}`);
    this.removals.push(`netns delete ${name}`);
  }

  /** @returns the subnet */
  private async addBridge(): Promise<string> {
    const { name } = this;
    const subnet = await freeSubnet();
    await this.addNamespace(name);
    await ip(`-n ${name} link add bridge0 up type bridge`);
    await ip(`link add ${name} type veth peer name port1 netns ${name}`);
    this.removals.push(`link delete ${name}`);
    await ip(`-n ${name} link set port1 master bridge0 up`);
    await ip(`address add ${subnet}.1/24 dev ${name}`);
    await ip(`link set ${name} up`);
    return subnet;
  }

  /** Changes the ARP entries between a host and all others, in both directions. */
  private async changeNeighbours(host: Host, changeOf: (peer: string) => string): Promise<void> {
    const change = (from: Host, to: Host) => ip(`-n ${from.namespace} neighbour ${changeOf(to.address)} dev eth0`);
    await Promise.all(this.hosts.filter((other) => other !== host).flatMap((other) => [change(host, other), change(other, host)]));
  }
}
