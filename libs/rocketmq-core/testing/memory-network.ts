import { OperationFailed } from '../src/base/index.js';
import { parseIp, type HostAddress } from '../src/protocol/index.js';
import type { ByteStream, DialOptions, Endpoint, Listener, ListenOptions, Network, StreamListener } from '../src/remoting/index.js';
import type { Random } from '../src/runtime/index.js';
import type { Scheduler, SimulatedProcess } from './scheduler.js';

/** How a network treats what it carries. Shares are in percent of the writes. */
export interface NetworkConditions {
  readonly latencyMaxMs: number;
  /** A lost packet is sent again, and delays the later ones of its connection. */
  readonly packetLoss: number;
  /** Whole writes are lost, doubled or overtaken on connections to `unreliablePorts`. TCP never does that, but retries above it do. */
  readonly messageFaults: number;
}

export const calmNetwork: NetworkConditions = { latencyMaxMs: 2, packetLoss: 0, messageFaults: 0 };

const RETRANSMIT_MS = 200;
const OVERTAKEN_MAX_MS = 3000;
/** Bytes that a connection takes from its writer before the other end has read them. */
const WINDOW_SIZE = 64 * 1024;
const FIRST_FREE_PORT = 32_768;

interface Place extends Endpoint {
  readonly process: SimulatedProcess;
}

/** TCP between simulated processes, which listen and dial by IP address and port. It has no TLS. */
export class MemoryNetwork {
  conditions = calmNetwork;
  readonly unreliablePorts = new Set<number>();
  /** By receiving machine: further latency of the bytes that come from a port. */
  readonly congestion = new Map<string, { readonly port: number; readonly delayMs: number }>();
  /** The open ends of all connections. */
  readonly sockets = new Set<MemorySocket>();
  private readonly listeners = new Map<string, Place & Pick<ListenOptions, 'onStream'>>();
  private readonly cuts = new Set<string>();
  private readonly poweredOff = new Set<string>();
  private blocked: (() => void)[] = [];
  private nextPort = FIRST_FREE_PORT;

  constructor(
    readonly scheduler: Scheduler,
    readonly random: Random,
  ) {}

  /** The network as a process on the machine with this IP address sees it. Powers the machine on. */
  attach(host: string, process: SimulatedProcess): Network {
    if (this.poweredOff.delete(host)) this.retryBlocked();
    return {
      listen: ({ port }, options) => this.listen({ host, port: port || this.freePort(), process }, options),
      dial: (target, options) => this.dial({ host, port: this.freePort(), process }, target, options),
    };
  }

  /** Ends a process. Its kernel closes the connections; without power they stay silent until the machine is back. */
  kill(host: string, process: SimulatedProcess, isPowerCut = false): void {
    process.isAlive = false;
    if (isPowerCut) this.poweredOff.add(host);
    for (const [address, listener] of this.listeners) if (listener.process === process) this.listeners.delete(address);
    for (const socket of this.sockets) if (socket.place.process === process) socket.abort(isPowerCut);
  }

  /** Nothing passes in this direction until `heal`. */
  cut(from: string, to: string): void {
    this.cuts.add(`${from}>${to}`);
  }

  heal(): void {
    this.cuts.clear();
    this.retryBlocked();
  }

  /** For sockets: carries one packet. */
  carry(from: string, to: string, arrive: () => void, extraMs = 0): void {
    const { latencyMaxMs, packetLoss } = this.conditions;
    const delayMs = from === to ? 0 : 1 + this.random.below(latencyMaxMs) + (this.random.below(100) < packetLoss ? RETRANSMIT_MS : 0);
    this.scheduler.after(delayMs + extraMs, () => {
      const isBlocked = this.poweredOff.has(to) || (this.cuts.size > 0 && this.cuts.has(`${from}>${to}`));
      if (isBlocked) this.blocked.push(() => this.carry(from, to, arrive));
      else arrive();
    });
  }

  private retryBlocked(): void {
    for (const retry of this.blocked.splice(0)) retry();
  }

  private freePort(): number {
    this.nextPort = this.nextPort === 65_535 ? FIRST_FREE_PORT : this.nextPort + 1;
    return this.nextPort;
  }

  private listen(place: Place, { onStream }: ListenOptions): Promise<Listener> {
    const { host, port, process } = place;
    const address = `${host}:${port}`;
    if (this.listeners.has(address)) return Promise.reject(new OperationFailed('io', `cannot listen on ${address}: EADDRINUSE`));
    if (process.isAlive) this.listeners.set(address, { ...place, onStream });
    return Promise.resolve({ host, port, close: () => Promise.resolve(void this.listeners.delete(address)) });
  }

  private dial(from: Place, { host, port }: Endpoint, { timeoutMs, signal }: DialOptions): Promise<ByteStream> {
    const address = `${host}:${port}`;
    return new Promise((resolve, reject) => {
      let isWaiting = true;
      const settle = (result: ByteStream | 'timeout' | 'closed' | 'connection') => {
        isWaiting = false;
        timer.cancel();
        signal.removeEventListener('abort', giveUp);
        const cause = result === 'connection' ? { code: 'ECONNREFUSED' } : undefined;
        if (typeof result === 'string') reject(new OperationFailed(result, `cannot connect to ${address}: ${result}`, { cause }));
        else resolve(result);
      };
      const giveUp = () => settle('closed');
      const timer = from.process.after(timeoutMs, () => settle('timeout'));
      signal.addEventListener('abort', giveUp);
      const answered = () => isWaiting && settle(this.connect(from, address) ?? 'connection');
      this.carry(from.host, host, () => this.carry(host, from.host, () => from.process.nextTurn(answered)));
    });
  }

  private connect(from: Place, address: string): ByteStream | undefined {
    const listener = this.listeners.get(address);
    if (listener === undefined) return undefined;
    const isUnreliable = this.unreliablePorts.has(listener.port);
    const client = new MemorySocket(this, from, isUnreliable);
    const server = new MemorySocket(this, listener, isUnreliable);
    client.peer = server;
    server.peer = client;
    listener.process.nextTurn(() => (this.listeners.get(address) === listener ? listener.onStream(server) : server.destroy()));
    return client;
  }
}

type Packet = Buffer | 'end';

class MemorySocket implements ByteStream {
  readonly isEncrypted = false;
  readonly local: HostAddress;
  peer!: MemorySocket;
  private readonly outgoing: Packet[] = [];
  private readonly incoming: Packet[] = [];
  private unreadSize = 0;
  private listener: StreamListener | undefined;
  private isSending = false;
  private isPaused = false;
  private isClosed = false;

  constructor(
    private readonly network: MemoryNetwork,
    readonly place: Place,
    private readonly isUnreliable: boolean,
  ) {
    this.local = { ip: parseIp(place.host) ?? Buffer.alloc(4), port: place.port };
    network.sockets.add(this);
  }

  get remote(): HostAddress {
    return this.peer.local;
  }

  get pendingSize(): number {
    return Math.max(0, this.unreadSize - WINDOW_SIZE);
  }

  attach(listener: StreamListener): void {
    this.listener = listener;
    this.resume();
  }

  write(buffers: readonly Buffer[], written?: () => void): void {
    const { random, conditions, scheduler } = this.network;
    const bytes = Buffer.concat(buffers);
    const isHit = this.isUnreliable && random.below(100) < conditions.messageFaults;
    const fault = isHit ? (['lost', 'doubled', 'overtaken'] as const)[random.below(3)] : undefined;
    if (fault === undefined || fault === 'doubled') this.sendBytes(bytes);
    if (fault === 'doubled' || fault === 'overtaken') scheduler.after(random.below(OVERTAKEN_MAX_MS), () => this.sendBytes(bytes));
    this.place.process.nextTurn(() => {
      written?.();
      if (!this.isClosed) this.listener?.drained();
    });
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.place.process.nextTurn(() => this.deliver());
  }

  end(): void {
    this.destroy();
  }

  destroy(): void {
    this.abort(false);
  }

  /** @param isSilent whether the bytes under way are lost and the peer learns of the end only when it writes */
  abort(isSilent: boolean): void {
    if (this.isClosed) return;
    if (isSilent) this.outgoing.length = 0;
    else this.send('end');
    this.close('closed');
  }

  private close(reason: string): void {
    this.isClosed = true;
    this.network.sockets.delete(this);
    this.place.process.nextTurn(() => this.listener?.closed(reason));
  }

  private sendBytes(bytes: Buffer): void {
    if (this.isClosed) return;
    const { random } = this.network;
    const splitAt = random.below(8) === 0 ? random.below(bytes.length) : 0;
    this.unreadSize += bytes.length;
    if (splitAt > 0) this.send(bytes.subarray(0, splitAt));
    this.send(bytes.subarray(splitAt));
  }

  private send(packet: Packet): void {
    this.outgoing.push(packet);
    if (!this.isSending) this.transmit();
  }

  // One flight at a time keeps the order.
  private transmit(): void {
    const count = this.outgoing.length;
    this.isSending = count > 0;
    if (count === 0) return;
    const { network, place, peer } = this;
    const congestion = network.congestion.get(peer.place.host);
    const arrive = () => {
      peer.receive(this.outgoing.splice(0, count));
      this.transmit();
    };
    network.carry(place.host, peer.place.host, arrive, congestion?.port === place.port ? congestion.delayMs : 0);
  }

  private receive(packets: readonly Packet[]): void {
    if (this.isClosed) return packets.includes('end') ? undefined : this.send('end');
    this.incoming.push(...packets);
    this.place.process.nextTurn(() => this.deliver());
  }

  private deliver(): void {
    while (!this.isPaused && !this.isClosed && this.listener !== undefined) {
      const packet = this.incoming.shift();
      if (packet === undefined) return;
      if (packet === 'end') return this.close('closed by the peer');
      this.peer.wasRead(packet.length);
      this.listener.data(packet);
    }
  }

  private wasRead(size: number): void {
    if (this.pendingSize > 0) this.place.process.nextTurn(() => this.isClosed || this.listener?.drained());
    this.unreadSize -= size;
  }
}
