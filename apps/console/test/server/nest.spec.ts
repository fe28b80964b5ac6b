import type { IncomingMessage } from 'node:http';
import {
  type CanActivate,
  type DynamicModule,
  type ExecutionContext,
  type INestApplication,
  Inject,
  Injectable,
  type NestApplicationOptions,
  UnauthorizedException,
  VersioningType,
} from '@nestjs/common';
import { jest } from '@jest/globals';
import { APP_GUARD, NestFactory, Reflector } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { RocketMQTestingModule } from 'nest-rocketmq/testing';
import { LoopbackGuard, RocketMQConsoleModule } from '../../src/nest/index.js';
import { ApiClient } from './api-client.js';
import { ConsoleFixture, root, withLogin } from './console-fixture.js';

@Injectable()
class TokenGuard implements CanActivate {
  constructor(@Inject('token') private readonly token: string) {}

  canActivate(context: ExecutionContext): boolean {
    return context.switchToHttp().getRequest<IncomingMessage>().headers.token === this.token;
  }
}

/** The global guard of Nest's manual, which requires a bearer token unless a route is marked as public. */
@Injectable()
class BearerGuard implements CanActivate {
  constructor(@Inject(Reflector) private readonly reflector: Reflector) {}

  canActivate(context: ExecutionContext): boolean {
    const marks = this.reflector.getAll<unknown[]>('isPublic', [context.getHandler(), context.getClass()]);
    if (marks.every((mark) => mark === true)) return true;
    throw new UnauthorizedException();
  }
}

const tokenModule = { module: class TokenModule {}, providers: [{ provide: 'token', useValue: 'sesame' }], exports: ['token'] };

describe('the console in a Nest application', () => {
  let fixture: ConsoleFixture;
  let app: INestApplication;

  /** @returns the URL of the global prefix */
  async function listen(imports: DynamicModule[], options: NestApplicationOptions = {}): Promise<string> {
    app = await NestFactory.create({ module: class AppModule {}, imports }, new ExpressAdapter(), {
      logger: false,
      abortOnError: false,
      ...options,
    });
    app.setGlobalPrefix('api').enableVersioning({ type: VersioningType.URI, defaultVersion: '1' });
    await app.listen(0, '127.0.0.1');
    return `${await app.getUrl()}/api`;
  }

  afterEach(async () => {
    await app.close();
    await fixture.stop();
    expect(fixture.clock.timerCount).toBe(0);
  });

  it.each([true, false])('serves behind the guard of the application, with bodyParser %s', async (bodyParser) => {
    fixture = await ConsoleFixture.start();
    const mount = { path: 'admin/mq', guard: TokenGuard, imports: [tokenModule], inject: ['token'] };
    const useFactory = (token: string) => Promise.resolve({ ...fixture.options, readOnly: token !== 'sesame' });
    const url = `${await listen([RocketMQConsoleModule.forRootAsync({ ...mount, useFactory })], { bodyParser })}/admin/mq`;
    const api = new ApiClient(`${url}/`, { token: 'sesame' });
    for (const path of ['', '?a=/b', 'assets/a.js', 'api/group/lag?group=g']) {
      expect(await api.raw(path)).toMatchObject({ status: 200 });
      expect(await api.raw(path, { headers: { token: 'wrong' } })).toMatchObject({ status: 403 });
    }
    expect(await new ApiClient(url, { token: 'sesame' }).raw('')).toMatchObject({ status: 302, headers: { location: './mq/' } });
    await api.call('POST topic', { topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
    await api.call('DELETE topic', { topic: 'orders' });
  });

  it('passes a global guard by its metadata, and stays behind its own guard', async () => {
    fixture = await ConsoleFixture.start();
    const mount = { ...fixture.options, guard: TokenGuard, imports: [tokenModule] };
    const metadata = { isPublic: true };
    const url = await listen([
      { module: class AuthModule {}, providers: [{ provide: APP_GUARD, useClass: BearerGuard }] },
      RocketMQConsoleModule.forRoot({ ...mount, metadata }),
      RocketMQConsoleModule.forRoot({ ...mount, path: 'unmarked' }),
      RocketMQConsoleModule.forRoot({ ...fixture.options, path: 'unguarded', metadata }),
    ]);
    const statusOf = async (path: string, token: string) => (await new ApiClient(url, { token }).raw(path)).status;
    for (const page of ['', 'api/topics']) {
      expect([await statusOf(`/rocketmq/${page}`, 'sesame'), await statusOf(`/rocketmq/${page}`, 'wrong')]).toEqual([200, 403]);
      expect([await statusOf(`/unmarked/${page}`, 'sesame'), await statusOf(`/unguarded/${page}`, 'sesame')]).toEqual([401, 403]);
    }
  });

  it('shows the test broker instead of the configured cluster under RocketMQTestingModule.override()', async () => {
    fixture = await ConsoleFixture.start();
    const mounted = RocketMQConsoleModule.forRoot({ ...fixture.options, guard: new LoopbackGuard() });
    const api = new ApiClient(await listen([mounted, RocketMQTestingModule.override({ topics: ['only-in-test'] })]));
    expect(await api.raw('/rocketmq/api/topics')).toMatchObject({ text: expect.stringContaining('only-in-test') });
  });

  it('serves nothing without a guard or a login, and shows the lines to add', async () => {
    fixture = await ConsoleFixture.start();
    const local = RocketMQConsoleModule.forRoot({ ...fixture.options, path: 'local', guard: new LoopbackGuard() });
    const api = new ApiClient(await listen([RocketMQConsoleModule.forRoot(fixture.options), local]));
    for (const path of ['', 'assets/a.js', 'api/session', 'api/topics']) {
      expect(await api.raw(`/rocketmq/${path}`)).toMatchObject({ status: 403, text: expect.stringContaining('guard: AdminGuard') });
    }
    expect(await api.raw('/local/')).toMatchObject({ text: 'index.html' });
    expect(await api.raw('/local/', { headers: { 'X-Forwarded-For': '192.0.2.1' } })).toMatchObject({ status: 403 });
    await fixture.cluster.stopBroker();
    await fixture.until(
      () => api.raw('/rocketmq/'),
      ({ status, text }) => status === 403 && text.includes('is not responding'),
    );
  });

  it.each([
    ['development', 200],
    ['production', 403],
    ['staging', 403],
    [undefined, 403],
  ])('with LoopbackGuard and NODE_ENV=%s answers a local request with %d', async (NODE_ENV, status) => {
    fixture = await ConsoleFixture.start();
    const api = new ApiClient(await listen([RocketMQConsoleModule.forRoot({ ...fixture.options, guard: new LoopbackGuard() })]));
    const replaced = jest.replaceProperty(process, 'env', { ...process.env, NODE_ENV });
    const answer = await api.raw('/rocketmq/api/topics').finally(() => replaced.restore());
    expect(answer).toMatchObject({ status, text: expect.stringContaining(status === 200 ? 'TBW102' : 'set NODE_ENV=development') });
  });

  it('does not lend its credentials to viewers without a guard', async () => {
    fixture = await ConsoleFixture.start(['broker-a'], withLogin);
    const connection = { ...fixture.options.connection, credentials: { accessKey: root.username, secretKey: root.password } };
    const api = new ApiClient(`${await listen([RocketMQConsoleModule.forRoot({ ...fixture.options, connection })])}/rocketmq/`);
    await expect(api.call('GET users')).rejects.toMatchObject({ code: 'login-required' });
    await api.call('POST session', root);
    expect((await api.call('GET users')).users).toMatchObject([{ username: 'root' }]);
  });
});

it('refuses a guard that Nest would skip', () => {
  expect(() => RocketMQConsoleModule.forRoot({ connection: {}, guard: (() => false) as never })).toThrow('canActivate');
});
