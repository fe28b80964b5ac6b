import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { endpointOf } from '../../src/remoting/client.js';

/** Forwards connections to a broker, so that a test can end their two halves at different times. */
export async function startRelay(address: string) {
  const pairs: (readonly [client: Socket, broker: Socket])[] = [];
  let isHolding = false;
  const server = createServer((client) => {
    const broker = connect(endpointOf(address));
    for (const socket of [client, broker]) socket.on('error', () => undefined);
    client.pipe(broker).pipe(client);
    if (isHolding) client.cork();
    pairs.push([client, broker]);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    addressMap: { [address]: `127.0.0.1:${(server.address() as AddressInfo).port}` },
    /** Disconnects the client. @returns a function that lets the broker find out */
    cut(): () => void {
      const current = [...pairs];
      for (const [client] of current) client.destroy();
      return () => current.forEach(([, broker]) => broker.destroy());
    },
    /** Buffers what the broker sends on new connections. @returns a function that delivers it */
    holdResponses(): () => void {
      isHolding = true;
      return () => {
        isHolding = false;
        for (const [client] of pairs) client.uncork();
      };
    },
    close(): void {
      server.close();
      for (const socket of pairs.flat()) socket.destroy();
    },
  };
}
