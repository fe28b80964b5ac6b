import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Management, ManagementOptions } from './management-port.js';
import type { MonitoredServer } from './routes.js';
import { serveManagement } from './serve-management.js';

const healthy: MonitoredServer = {
  health: () => ({ status: 'up' }),
  readiness: () => ({ status: 'up' }),
  controllerStatus: () => undefined,
  metrics: () =>
    Promise.resolve([{ name: 'sent', help: 'Sent', type: 'counter', samples: [{ labels: new Map([['topic', 'a"b']]), value: 3 }] }]),
};

describe('the management address', () => {
  let management: Management;
  const logged: unknown[] = [];
  async function serve(server: Partial<MonitoredServer> = {}, options: Partial<ManagementOptions> = {}): Promise<void> {
    const logger = { log: (...line: unknown[]) => logged.push(line) };
    management = await serveManagement(
      { ...healthy, ...server },
      { managementAddress: '127.0.0.1', managementPort: 0, logger, ...options },
    );
  }
  afterEach(() => management.close());

  async function ask(path: string, login?: string) {
    const headers: Record<string, string> = login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
    const response = await fetch(`${management.url}/${path}`, { headers });
    return [response.status, await response.text()];
  }
  const dial = () => connect(Number(new URL(management.url).port), '127.0.0.1');

  it('prints the metrics for Prometheus', async () => {
    await serve();
    expect(await ask('metrics')).toEqual([200, '# HELP sent Sent\n# TYPE sent counter\nsent{topic="a\\"b"} 3\n']);
  });

  it.each([
    ['/metrics', 'rebound.example:10915', 403],
    ['/Metrics/', 'localhost.rebound.example', 403],
    ['/metrics', 'LOCALHOST:19999', 200],
    ['/metrics', '[::1]:10915', 200],
    ['/metrics', 'mq.internal:443', 200],
    ['/readyz', 'balancer.example', 200],
  ])('on loopback answers %s under the host %s with %d', async (path, host, status) => {
    await serve({}, { managementAllowedHosts: 'other.internal, mq.internal' });
    const socket = dial();
    socket.write(`GET ${path} HTTP/1.0\r\nHost: ${host}\r\n\r\n`);
    expect(await text(socket)).toMatch(status === 200 ? /^HTTP\/1.1 200/ : /^HTTP\/1.1 403[^]*managementAllowedHosts/);
  });

  it('prints the count of lost log lines', async () => {
    await serve({}, { logger: { log: () => undefined, lostLines: { count: 7, add: () => undefined } } });
    expect(await ask('metrics')).toEqual([200, expect.stringContaining('\nrocketmq_log_lost_lines_total 7\n')]);
  });

  it('collects the metrics once for scrapes that overlap', async () => {
    let collections = 0;
    await serve({ metrics: () => ((collections += 1), healthy.metrics()) });
    const socket = dial();
    socket.write(`${'GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(9)}GET /metrics HTTP/1.0\r\n\r\n`);
    expect((await text(socket)).match(/^sent\{/gm)).toHaveLength(10);
    expect(collections).toBe(1);
  });

  it('keeps four texts for readers that have stalled, and cuts off the oldest for a new scrape', async () => {
    const size = 16 * 1024 * 1024;
    await serve({ metrics: () => Promise.resolve([{ name: 'large', help: 'x'.repeat(size), type: 'gauge', samples: [] }]) });
    const readers = [];
    for (let count = 0; count < 5; count++) {
      const socket = dial();
      socket.write('GET /metrics HTTP/1.0\r\n\r\n');
      await once(socket, 'readable');
      readers.push(socket);
    }
    const isWhole = await Promise.all(
      readers.map((socket) =>
        text(socket).then(
          ({ length }) => length > size,
          () => false,
        ),
      ),
    );
    expect(isWhole).toEqual([false, true, true, true, true]);
  });

  it('answers 503 for what does not work yet', async () => {
    await serve({ readiness: () => ({ status: 'starting' }), metrics: () => Promise.resolve(undefined) });
    expect(await ask('healthz')).toEqual([200, '{"status":"up"}']);
    expect(await ask('readyz')).toEqual([503, '{"status":"starting"}']);
    expect(await ask('readyz/controller')).toEqual([503, '{"status":"off"}']);
    expect(await ask('metrics')).toEqual([503, '{"message":"the store is not open yet","error":"Service Unavailable","statusCode":503}']);
  });

  it('says why a controller takes no part', async () => {
    await serve({ controllerStatus: () => ({ role: 'candidate', problem: 'no majority' }) });
    expect(await ask('readyz/controller')).toEqual([503, '{"status":"down","reason":"no majority"}']);
  });

  it('answers probes in any case, with a final slash, by HEAD, and without a Host header', async () => {
    await serve();
    expect(await ask('HealthZ/?from=probe')).toEqual([200, '{"status":"up"}']);
    const { status, headers } = await fetch(`${management.url}/readyz`, { method: 'HEAD' });
    expect([status, headers.get('content-type')]).toEqual([200, 'application/json; charset=utf-8']);
    const socket = dial();
    socket.write('GET /healthz HTTP/1.0\r\n\r\n');
    expect(await text(socket)).toMatch(/^HTTP\/1\.1 200 [^]*\{"status":"up"\}$/);
    expect(await ask('other')).toEqual([404, '{"message":"Cannot GET /other","error":"Not Found","statusCode":404}']);
  });

  it.each([
    ['GET http://broker/healthz', 200],
    ['GET //broker/healthz', 404],
    ['POST /healthz', 404],
    ['GET http://[/healthz', 400],
    ['OPTIONS *', 400],
  ])('answers %s with %i', async (request, status) => {
    await serve();
    const socket = dial();
    socket.write(`${request} HTTP/1.0\r\n\r\n`);
    expect(await text(socket)).toContain(`HTTP/1.1 ${status} `);
  });

  it('logs an error, and keeps its text out of the answer', async () => {
    await serve({ metrics: () => Promise.reject(new Error('/store: EIO')) });
    expect(await ask('metrics')).toEqual([500, expect.not.stringContaining('EIO')]);
    expect(logged).toContainEqual(['error', expect.any(String), { path: '/metrics', error: '/store: EIO' }]);
  });

  it('shows its figures to a user only, and its health to everybody', async () => {
    await serve(
      {},
      { mayRead: ({ username, password, address }) => username === 'ops' && password === 'a:b ü' && address === '127.0.0.1' },
    );
    expect(await ask('metrics', 'ops:a:b ü')).toEqual([200, expect.stringContaining('sent')]);
    for (const login of [undefined, 'ops:wrong', 'ops', ':', '']) expect(await ask('metrics', login)).toEqual([401, '']);
    for (const path of ['METRICS', 'metrics/', '%6detrics', 'healthz/%2e%2e/metrics']) expect(await ask(path)).toEqual([401, '']);
    expect((await fetch(`${management.url}/metrics`)).headers.get('www-authenticate')).toMatch(/^Basic realm=/);
    expect(await ask('healthz')).toEqual([200, '{"status":"up"}']);
    expect(await ask('readyz/controller')).toEqual([503, '{"status":"off"}']);
  });

  it('closes although a request is unanswered', async () => {
    await serve({ metrics: () => new Promise(() => socket.emit('asked')) });
    const socket = dial().resume();
    socket.write('GET /metrics HTTP/1.0\r\n\r\n');
    await once(socket, 'asked');
    await Promise.all([management.close(), once(socket, 'close')]);
    await expect(ask('healthz')).rejects.toThrow('fetch failed');
  });
});
