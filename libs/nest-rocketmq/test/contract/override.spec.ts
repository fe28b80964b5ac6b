// Runs with several versions of Nest and with several test runners.
import 'reflect-metadata';
import { Controller, Injectable, Logger, Module, Scope, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientsModule, type ClientProxy } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQHandlersModule,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  templateToken,
  type RocketMQModuleOptions,
} from 'nest-rocketmq';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { rehearse, RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { lastValueFrom } from 'rxjs';

@Injectable()
class Billing {
  readonly seen: unknown[] = [];

  @RocketMQListener({ topic: 'orders', group: 'billing' })
  bill(order: unknown) {
    this.seen.push(order);
  }
}

@Controller()
class Shipping {
  readonly seen: unknown[] = [];

  @RocketMQListener({ topic: 'orders', group: 'shipping' })
  ship(order: unknown) {
    this.seen.push(order);
  }
}

function moduleOf(metadata: ModuleMetadata) {
  @Module(metadata)
  class AppModule {}
  return AppModule;
}

const start = (...imports: NonNullable<ModuleMetadata['imports']>) =>
  NestFactory.createApplicationContext(moduleOf({ imports, providers: [Billing] }), { logger: false, abortOnError: false });
const payloads = async (testing: RocketMQTesting, topic: string) => (await testing.published(topic)).map(({ payload }) => payload);

// The application is configured with a proxy in front of the team's cluster, so that its connections can be counted.
let cluster: RocketMQTesting;
let configured: RocketMQModuleOptions & { namesrvAddr: string };
let connectionCount: number;
let isReachable: boolean;
let target: RocketMQTesting;
const proxy = createServer((socket) => {
  connectionCount += 1;
  if (isReachable) pipeline(socket, connect(Number(target.namesrvAddr.split(':')[1]), '127.0.0.1'), socket, () => undefined);
  else socket.destroy();
});

beforeAll(async () => {
  Logger.overrideLogger(false);
  cluster = await RocketMQTesting.start({ topics: ['orders'] });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  configured = { namesrvAddr: `127.0.0.1:${(proxy.address() as AddressInfo).port}` };
});
beforeEach(() => {
  [connectionCount, isReachable, target] = [0, true, cluster];
});
afterAll(async () => {
  await cluster.stop();
  proxy.close();
});

describe('RocketMQTestingModule.override', () => {
  afterEach(() => {
    expect(connectionCount).toBe(0);
  });

  it('moves a hybrid application to the test broker, and keeps its other options', async () => {
    const { namesrvAddr } = configured;
    const credentials = { accessKey: 'shop', secretKey: 'secret' };
    const client = { namesrvAddresses: [namesrvAddr], addressMap: () => namesrvAddr, tls: true, credentials, instanceName: 'shop' };
    const root = RocketMQModule.forRootAsync({
      imports: [moduleOf({ providers: [{ provide: 'group', useValue: 'real' }], exports: ['group'] })],
      inject: ['group'],
      useFactory: (group: string) => ({ ...configured, client, producer: { group }, startup: 'background', ensureTopics: 'check' }),
    });
    const AppModule = moduleOf({ imports: [root], providers: [Billing], controllers: [Shipping] });
    const builder = Test.createTestingModule({ imports: [AppModule, RocketMQTestingModule.override()] });
    const app = (await builder.overrideProvider('group').useValue('fake').compile()).createNestApplication();
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    const { options, status } = app.get(RocketMQConnection);
    expect(status.hasStarted).toBe(true);
    expect(options).toMatchObject({
      startup: 'background',
      producer: { group: 'fake' },
      client: { instanceName: 'shop' },
    });
    expect(options.client?.credentials).toBeUndefined();

    await app.get(RocketMQTemplate).send('orders', 1);
    await app.get(RocketMQTesting).drain();
    expect([app.get(Billing).seen, app.get(Shipping).seen]).toEqual([[1], [1]]);
    await app.close();
  });

  it('moves named connections and registered clients to a new broker for each application', async () => {
    const client = { customClass: RocketMQClient, options: configured };
    const imports = [
      RocketMQTestingModule.override({ connections: { archive: cluster } }),
      ...['audit', 'archive'].map((connection) => RocketMQModule.forRoot({ ...configured, connection })),
      ClientsModule.register([{ name: 'fixed', ...client }]),
      ClientsModule.registerAsync([{ name: 'computed', useFactory: () => client }]),
    ];
    for (const topic of ['first', 'second']) {
      const app = await Test.createTestingModule({ imports }).compile();
      for (const name of ['fixed', 'computed']) await lastValueFrom(app.get<ClientProxy>(name).emit(topic, name));
      await app.init();
      for (const name of ['audit', 'archive']) await app.get<RocketMQTemplate>(templateToken(name)).send(topic, name);
      expect((await payloads(app.get(RocketMQTesting), topic)).sort()).toEqual(['audit', 'computed', 'fixed']);
      expect(await payloads(cluster, topic)).toEqual(['archive']);
      await app.close();
    }
  });

  it('refuses a connection that it cannot move, and the name of a connection that does not exist', async () => {
    const own = moduleOf({ providers: [{ provide: 'Legacy', useValue: { connection: new RocketMQConnection('own', configured) } }] });
    await expect(start(own, RocketMQTestingModule.override({ testing: cluster }))).rejects.toThrow('Legacy has created its own connection');
    const misspelled = RocketMQTestingModule.override({ testing: cluster, connections: { archiv: cluster } });
    await expect(start(RocketMQModule.forRoot(configured), misspelled)).rejects.toThrow('names archiv');
  });

  it('lets a rehearsal start the root module, and reset it before the hooks of each run', async () => {
    const seed = { provide: 'seed', inject: [Billing], useFactory: ({ seen }: Billing) => ({ onModuleInit: () => seen.push('hook') }) };
    const step = { provide: 'step', scope: Scope.TRANSIENT, useFactory: () => 'reset' };
    const { result, runs } = await rehearse({
      module: { module: moduleOf({ imports: [RocketMQModule.forRoot(configured)], providers: [Billing, seed, step] }), global: true },
      reset: async (app) => app.get(Billing).seen.push(await app.resolve('step')),
      act: (app) => app.get(RocketMQTemplate).send('orders', 'order'),
      observe: (app) => Promise.resolve([...new Set(app.get(Billing).seen)]),
      runsMax: 1,
      log: () => undefined,
    });
    expect([result.join(), runs.length]).toEqual(['reset,hook,order', 1]);
  });

  it('refuses to rehearse a module without the listeners of its controllers', async () => {
    const module = moduleOf({ imports: [RocketMQModule.forRoot(configured)], controllers: [Shipping] });
    await expect(rehearse({ module, act: () => 0, observe: () => 0 })).rejects.toThrow('cannot rehearse Shipping.ship');
  });
});

describe('a connection that the testing module has not moved', () => {
  const REFUSAL = 'which is not a test broker';
  let dataDir: string;
  let servers: EmbeddedRocketMQ;
  let production: typeof configured;
  const compile = (metadata: ModuleMetadata) =>
    Test.createTestingModule({ imports: [moduleOf(metadata), RocketMQTestingModule.override({ testing: cluster })] }).compile();
  const emit = (client: RocketMQClient) =>
    lastValueFrom(client.emit('unmoved', 1))
      .then(() => 'sent', String)
      .finally(() => client.close());

  beforeAll(async () => {
    dataDir = await mkdtemp(join(tmpdir(), 'rocketmq-production-'));
    servers = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0 });
    production = { namesrvAddr: servers.namesrvAddr };
  });
  afterAll(async () => {
    await servers.onApplicationShutdown();
    await rm(dataDir, { recursive: true });
  });

  it.each(['factory', 'onModuleInit', 'onApplicationBootstrap'])('reaches only test brokers if it was created in %s', async (place) => {
    const hidden: RocketMQClient[] = [];
    const create = () => hidden.push(...[production, configured].map((options) => new RocketMQClient(options)));
    const app = await compile({ providers: [{ provide: 'own', useFactory: place === 'factory' ? create : () => ({ [place]: create }) }] });
    await app.init();
    expect(await Promise.all(hidden.map(emit))).toEqual([expect.stringContaining(REFUSAL), 'sent']);
    await app.close();
  });

  it('is refused if a provider has created it after startup', async () => {
    const own: { client?: RocketMQClient } = {};
    const app = await (await compile({ providers: [{ provide: 'own', useValue: own }] })).init();
    expect(await emit((own.client = new RocketMQClient(production)))).toContain(REFUSAL);
    await app.close();
  });

  it("is refused if a provider's method opens it to the application's address, until the application closes", async () => {
    class Mailer {
      send() {
        return emit(new RocketMQClient(production));
      }
    }
    const app = await (await compile({ imports: [RocketMQModule.forRoot(production)], providers: [Mailer] })).init();
    const mailer = app.get(Mailer);
    expect(await mailer.send()).toContain(REFUSAL);
    const other = await start(RocketMQModule.forRoot(production));
    expect(await emit(new RocketMQClient({ connection: other.get(RocketMQConnection) }))).toBe('sent');
    await other.close();
    await app.close();
    expect(await mailer.send()).toBe('sent');
  });

  it('is refused if a standalone transport starts before init()', async () => {
    const strategy = RocketMQServer.standalone({ ...production, startup: 'fail' });
    const app = (
      await compile({ imports: [RocketMQHandlersModule.forRoot({ strategy })], controllers: [Shipping] })
    ).createNestApplication();
    app.useLogger(false);
    app.connectMicroservice({ strategy });
    await expect(app.startAllMicroservices()).rejects.toThrow(REFUSAL);
    await app.close();
  });

  it("is refused if it is a standalone transport at the application's address, which no provider holds", async () => {
    const app = (await compile({ imports: [RocketMQModule.forRoot(production)], controllers: [Shipping] })).createNestApplication();
    app.useLogger(false);
    app.connectMicroservice({ strategy: RocketMQServer.standalone({ ...production, startup: 'fail' }) });
    await expect(app.startAllMicroservices()).rejects.toThrow(REFUSAL);
    await app.close();
  });

  it('is refused if the test has created it, before or after init(), unless it leads to a test broker', async () => {
    const app = await compile({ imports: [RocketMQModule.forRoot(production)] });
    const early = new RocketMQClient(production);
    await app.init();
    for (const client of [early, new RocketMQClient(production)]) expect(await emit(client)).toContain(REFUSAL);
    expect(await emit(new RocketMQClient(configured))).toBe('sent');
    await app.close();
  });

  it('keeps working if the test has connected it before the application was created', async () => {
    const client = new RocketMQClient(production);
    await lastValueFrom(client.emit('unmoved', 1));
    const app = await (await compile({ imports: [RocketMQModule.forRoot(production)] })).init();
    expect(await emit(client)).toBe('sent');
    await app.close();
  });
});

describe('an address in the options of the testing module', () => {
  it('may come from the connectionOptions of another test broker', async () => {
    const app = await start(RocketMQTestingModule.forRoot({ options: cluster.connectionOptions }));
    await app.get(RocketMQTemplate).send('borrowed', 1);
    expect(await payloads(cluster, 'borrowed')).toEqual([1]);
    await app.close();
  });

  it('is refused if it leads to another cluster', async () => {
    for (const options of [configured, { client: { namesrvAddresses: [configured.namesrvAddr] } }])
      await expect(start(RocketMQTestingModule.forRoot({ options }))).rejects.toThrow('not the test broker. Remove namesrvAddr');
  });

  it('may be unreachable, and is refused when another cluster responds there later', async () => {
    isReachable = false;
    const app = await start(RocketMQTestingModule.forRoot({ options: { ...configured, startup: 'background' } }));
    await expect(app.get(RocketMQConnection).probe()).rejects.toThrow('no name server is responding');
    isReachable = true;
    await expect(app.get(RocketMQTemplate).send('orders', 1)).rejects.toThrow('not the test broker');
    expect(await payloads(cluster, 'orders')).toEqual([]);
    await app.close();
  });

  it('may be that of a proxy in front of the test broker', async () => {
    const app = await start(RocketMQTestingModule.forRoot({ testing: cluster, options: configured }));
    await app.get(RocketMQTemplate).send('proxied', 1);
    expect(await payloads(cluster, 'proxied')).toEqual([1]);
    expect(connectionCount).toBeGreaterThan(0);
    await app.close();
  });

  it.each([false, true])('may be that of a proxy if only the application has credentials (hosted: %s)', async (hosted) => {
    const initAuthenticationUser = JSON.stringify({ username: 'shop', password: 'secret' });
    const broker = { authenticationEnabled: true, initAuthenticationUser };
    target = await RocketMQTesting.start({ broker, hosted });
    try {
      const options = { ...configured, client: { credentials: { accessKey: 'shop', secretKey: 'secret' } } };
      const app = await Test.createTestingModule({ imports: [RocketMQTestingModule.forRoot({ testing: target, options })] }).compile();
      await app.init();
      expect(app.get(RocketMQConnection).status.hasStarted).toBe(true);
      expect(connectionCount).toBeGreaterThan(0);
      await app.close();
    } finally {
      await target.stop();
    }
  });
});
