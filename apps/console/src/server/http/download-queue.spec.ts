import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { DownloadQueue } from './download-queue.js';

it('DownloadQueue keeps a place for a stalled reader until it is overdue and another download waits', async () => {
  const clock = new FakeClock();
  const queue = new DownloadQueue(1, clock);
  const begun: unknown[] = [];
  const server = createServer((incoming, outgoing) => {
    const prepare = () => Promise.resolve(begun.push(incoming.url));
    void queue.run({ incoming, outgoing }, prepare).then(() => outgoing.end(incoming.url === '/stalled' ? Buffer.alloc(1 << 25) : 'file'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const stalled = connect(port, '127.0.0.1').on('error', () => undefined);
  stalled.write('GET /stalled HTTP/1.0\r\n\r\n');
  await once(stalled, 'readable');
  const next = fetch(`http://127.0.0.1:${port}/next`);
  await once(server, 'request');
  await clock.advance(29_000);
  expect(begun).toEqual(['/stalled']);
  await clock.advance(1000);
  expect(await (await next).text()).toBe('file');
  stalled.destroy();
  server.closeAllConnections();
  await once(server.close(), 'close');
});
