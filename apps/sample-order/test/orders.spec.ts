import 'reflect-metadata';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import request from 'supertest';
import { freePort } from './free-port.js';
import { startOrderService } from './order-service.js';
import { ordersSuite } from './orders.suite.js';

describe('the order service on PGlite', () => {
  ordersSuite(() => startOrderService());

  it('finds its orders and answers its keys after a restart that first finds its HTTP port taken', async () => {
    const first = await startOrderService();
    const post = (service: typeof first) =>
      request(service.app.getHttpServer() as Parameters<typeof request>[0])
        .post('/orders')
        .set('Idempotency-Key', 'kept')
        .send({ customer: 'grace', sku: 'ship', quantity: 3 })
        .expect(201);
    const answer = await post(first);
    await first.stop(true);

    const taken = createServer().listen(0, '127.0.0.1');
    await once(taken, 'listening');
    const { port } = taken.address() as AddressInfo;
    const env = { DATA_DIR: first.folder, HTTP_PORT: String(port), NAMESRV_PORT: String(await freePort()) };
    await expect(startOrderService(env)).rejects.toMatchObject({ code: 'EADDRINUSE' });
    await once(taken.close(), 'close');

    // The same ports and folder again: this fails if the failed start has left a name server, a broker or a database running.
    const second = await startOrderService(env);
    expect((await post(second)).body).toEqual(answer.body);
    await second.stop();
  });
});
