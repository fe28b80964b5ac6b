import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

/** The way from one machine to the ports of another. While it is cut, bytes and closes wait, as TCP makes them wait when packets are dropped. */
export class Relay {
  private readonly servers: Server[] = [];
  private readonly sockets = new Set<Socket>();
  private held: (() => void)[] | undefined;

  /** @returns the port that leads to `target` */
  async open(target: number): Promise<number> {
    const server = createServer({ noDelay: true }, (near) => {
      this.track(near);
      this.pass(() => {
        if (near.destroyed) return;
        const far = this.track(connect({ host: '127.0.0.1', port: target, noDelay: true }));
        this.forward(near, far);
        this.forward(far, near);
      });
    });
    this.servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  cut(): void {
    this.held ??= [];
  }

  heal(): void {
    const { held = [] } = this;
    this.held = undefined;
    for (const step of held) step();
  }

  close(): void {
    for (const server of this.servers) server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private track(socket: Socket): Socket {
    this.sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => this.sockets.delete(socket));
  }

  private forward(from: Socket, to: Socket): void {
    from.on('data', (chunk) => this.pass(() => to.write(chunk)));
    from.on('close', () => this.pass(() => to.end()));
  }

  private pass(step: () => void): void {
    if (this.held === undefined) step();
    else this.held.push(step);
  }
}
