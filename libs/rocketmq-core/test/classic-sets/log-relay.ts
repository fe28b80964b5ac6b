import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { ExchangeBrokerHaInfo } from '../../src/protocol/index.js';
import type { Member } from './classic-set.js';

/** Stands between a slave and the HA port of its master, so that the log can lag while the tables follow. */
export class LogRelay {
  private isStalled = false;
  private masterPort = 0;
  private readonly sockets: Socket[] = [];
  private readonly server = createServer((slave) => {
    const master = connect(this.masterPort, '127.0.0.1');
    for (const socket of [slave, master]) this.sockets.push(socket.on('error', () => undefined));
    slave.pipe(master);
    master.on('data', (bytes) => this.isStalled || slave.write(bytes)).on('close', () => slave.destroy());
  });

  /** @returns the value for haMasterAddress */
  async to(master: Member): Promise<string> {
    const { header } = await master.caller.call(ExchangeBrokerHaInfo, {});
    this.masterPort = Number(header.masterHaAddress?.split(':')[1]);
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** The slave gets no further byte. */
  stall(): void {
    this.isStalled = true;
  }

  close(): void {
    for (const socket of this.sockets) socket.destroy();
    this.server.close();
  }
}
