import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { Controller, Get, Module } from '@nestjs/common';
import { type Management, openManagement } from './public.js';

@Controller()
class Pages {
  @Get('healthz')
  health() {
    return { status: 'up' };
  }

  @Get('metrics')
  metrics() {
    return 'figures';
  }
}

@Module({ controllers: [Pages] })
class PagesModule {}

describe('a management address with Nest controllers that asks for a user', () => {
  let management: Management;
  beforeAll(async () => {
    management = await openManagement(
      { module: PagesModule },
      {
        managementAddress: '127.0.0.1',
        managementPort: 0,
        logger: { log: () => undefined },
        mayRead: ({ username, password, address }) => username === 'ops' && password === 'a:b ü' && address.endsWith('127.0.0.1'),
      },
    );
  });
  afterAll(() => management.close());

  it('refuses a foreign host name on loopback', async () => {
    const socket = connect(Number(new URL(management.url).port), '127.0.0.1');
    socket.write('GET /metrics HTTP/1.0\r\nHost: rebound.example\r\n\r\n');
    expect(await text(socket)).toMatch(/^HTTP\/1.1 403/);
  });

  const ask = async (path: string, login?: string) => {
    const headers: Record<string, string> = login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
    const response = await fetch(`${management.url}/${path}`, { headers });
    return [response.status, await response.text()];
  };

  it('shows its figures to a user only', async () => {
    expect(await ask('metrics', 'ops:a:b ü')).toEqual([200, 'figures']);
    for (const login of [undefined, 'ops:wrong', 'ops', ':', '']) expect(await ask('metrics', login)).toEqual([401, '']);
    expect(await ask('METRICS')).toEqual([401, '']);
    expect(await ask('healthz/../metrics')).toEqual([401, '']);
  });

  it('tells load balancers whether the server is well', async () => {
    expect(await ask('healthz')).toEqual([200, '{"status":"up"}']);
  });

  it('names a port that is taken, and gives way when that is the default', async () => {
    const options = {
      managementAddress: '127.0.0.1',
      managementPort: Number(new URL(management.url).port),
      logger: { log: () => undefined },
    };
    await expect(openManagement({ module: PagesModule }, options)).rejects.toThrow(/^failed to open managementPort=\d+: .*EADDRINUSE/);
    const other = await openManagement({ module: PagesModule }, { ...options, isPortDefault: true });
    expect(await (await fetch(`${other.url}/metrics`)).text()).toBe('figures');
    await other.close();
  });

  it('names the way to log in', async () => {
    expect((await fetch(`${management.url}/metrics`)).headers.get('www-authenticate')).toMatch(/^Basic realm=/);
  });
});
