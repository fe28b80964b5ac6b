// Adds a delay to each round trip. It holds back only the server's data, which takes half as many timers as delaying both directions.
import { connect, createServer } from 'node:net';

const { port, serverPort, delayMs } = JSON.parse(process.argv[2]);
const host = '127.0.0.1';

createServer({ noDelay: true }, (client) => {
  const server = connect({ host, port: serverPort, noDelay: true });
  const deliver = (data) => client.write(data);
  client.on('data', (data) => server.write(data));
  // Timers of the same length fire in the order of their creation, so the data stays in order.
  server.on('data', (data) => setTimeout(deliver, delayMs, data));
  client.on('error', () => undefined).on('close', () => server.destroy());
  server.on('error', () => undefined).on('close', () => client.destroy());
}).listen(port, host, () => process.send('ready'));
process.once('disconnect', () => process.exit());
