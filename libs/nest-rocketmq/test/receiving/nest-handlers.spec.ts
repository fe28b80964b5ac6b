import 'reflect-metadata';
import {
  BadRequestException,
  Catch,
  Controller,
  ForbiddenException,
  Inject,
  Injectable,
  Module,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
  type CanActivate,
  type ExceptionFilter,
  type INestApplication,
  type NestInterceptor,
  type PipeTransform,
  type Type,
} from '@nestjs/common';
import { NestFactory, REQUEST } from '@nestjs/core';
import {
  Ctx,
  EventPattern,
  MessagePattern,
  Payload,
  Transport,
  type MicroserviceOptions,
  type RequestContext,
} from '@nestjs/microservices';
import {
  Reject,
  ROCKETMQ_TRANSPORT,
  RocketMQDeadLetters,
  RocketMQContext,
  RocketMQHandlersModule,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type FailedDelivery,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import { eventually } from 'rocketmq-core/internal/testing';
import { throwError } from 'rxjs';
import { Arrivals, Cluster } from '../kit/listening.js';

interface Order {
  readonly id: number;
}

class Expired extends Error {}

class Expires implements CanActivate {
  canActivate(): never {
    throw new Expired('the token is old');
  }
}
class Denies implements CanActivate {
  canActivate() {
    return false;
  }
}
class Forbids implements CanActivate {
  canActivate(): never {
    throw new ForbiddenException('not yours');
  }
}
class Refuses implements PipeTransform {
  transform(): never {
    throw new BadRequestException('no order');
  }
}
class Breaks implements NestInterceptor {
  intercept(): never {
    throw new RangeError('around it');
  }
}
@Catch()
class MakesTextOfAll implements ExceptionFilter {
  catch() {
    return throwError(() => 'something');
  }
}

// The typed overloads of Nest 12 expect a payload and an event map.
const pattern = (topic: string, transport?: Transport | symbol, extras: Record<string, unknown> = {}): MethodDecorator =>
  transport === undefined ? EventPattern<string>(topic) : EventPattern<string>(topic, transport, extras);

const methodOf = (type: Type, name: string): unknown => Object.getOwnPropertyDescriptor(type.prototype, name)?.value;

/** Handlers with Nest's own decorators that fail in every way, and the errors that the connection's policy gets. */
function failing(topic: string, scope = Scope.DEFAULT) {
  const failures = new Arrivals<string>();
  const retry = {
    decide: ({ error, end, message }: FailedDelivery) => {
      failures.add(`${message.tags}: ${end}, ${error.constructor.name}: ${error.message}`);
      return Reject();
    },
  };
  const extras = { group: topic, consumeFrom: 'first', retry } as const;
  const on = (tag: string) => pattern(`${topic}:${tag}`, ROCKETMQ_TRANSPORT, extras);
  @Controller({ scope })
  class Failing {
    @on('throws')
    throws() {
      throw new TypeError('broken');
    }
    @on('stream')
    stream() {
      return throwError(() => new SyntaxError('in the stream'));
    }
    @on('pipe')
    pipe(@Payload(Refuses) payload: unknown) {
      failures.add(`never ${String(payload)}`);
    }
    @on('expires')
    @UseGuards(Expires)
    expires() {
      failures.add('never');
    }
    @UseFilters(MakesTextOfAll)
    @UseGuards(Expires)
    @on('expires-filtered')
    expiresFiltered() {
      failures.add('never');
    }
    @on('denies')
    @UseGuards(Denies)
    denies() {
      failures.add('never');
    }
    @on('forbids')
    @UseGuards(Forbids)
    forbids() {
      failures.add('never');
    }
    @UseInterceptors(Breaks)
    @on('interceptor')
    interceptor() {
      failures.add('never');
    }
  }
  const expected = [
    'denies: guard denied, RpcException: Forbidden resource',
    'expires-filtered: threw, Expired: the token is old',
    'expires: threw, Expired: the token is old',
    'forbids: guard denied, ForbiddenException: not yours',
    'interceptor: threw, RangeError: around it',
    'pipe: validation failed, BadRequestException: no order',
    'stream: threw, SyntaxError: in the stream',
    'throws: threw, TypeError: broken',
  ];
  return { Failing, failures, expected };
}

describe('handlers of other kinds', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  async function serving(controller: new (...parts: never[]) => unknown, options: RocketMQModuleOptions = {}) {
    @Module({
      imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.embedded.namesrvAddr, startup: 'fail', ...options })],
      controllers: [controller],
    })
    class App {}
    const app = await NestFactory.create(App, { logger: ['fatal'], abortOnError: false });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    return app.init();
  }

  it('serves @EventPattern and @MessagePattern of Nest that name our transport and a group', async () => {
    for (const topic of ['bare', 'bare-asked']) await cluster.createTopic(topic);
    const seen = new Arrivals<string>();
    @Controller()
    class Bare {
      @EventPattern('bare:placed', ROCKETMQ_TRANSPORT, { group: 'bare', consumeFrom: 'first', concurrency: 2 })
      placed(@Payload() order: Order, @Ctx() given: unknown) {
        const context = given as RocketMQContext;
        seen.add(`${order.id} ${context.getTag()} ${context.getGroup()}`);
        return order.id === 2 ? Reject('two') : undefined;
      }
      @MessagePattern({ topic: 'bare-asked' }, ROCKETMQ_TRANSPORT, { group: 'bare-asked', consumeFrom: 'first' })
      double(@Payload('id') id: number) {
        return 2 * id;
      }
    }
    const app = await serving(Bare);
    const template = app.get(RocketMQTemplate);
    await template.send('bare:other', { id: 0 });
    for (const id of [1, 2]) await template.send('bare:placed', { id });
    expect([...(await seen.atLeast(2))].sort()).toEqual(['1 placed bare', '2 placed bare']);
    expect(await template.sendAndReceive('bare-asked', { id: 21 }, { timeoutMs: 20_000 })).toBe(42);
    const letters = app.get(RocketMQDeadLetters);
    await eventually(
      'the second is a dead letter',
      () => letters.list({ groups: ['bare'] }),
      ([row]) => row?.messages === 1,
    );
    expect(app.get(RocketMQListenerRegistry).get('bare:placed')).toMatchObject({
      group: 'bare',
      selector: { tag: 'placed' },
      concurrency: 2,
    });
    await app.close();
  });

  it('serves those without a group in the default group, and leaves them alone when there is none', async () => {
    await cluster.createTopic('plain-events');
    const seen = new Arrivals<number>();
    @Controller()
    class Plain {
      @EventPattern('plain-events')
      take({ id }: Order) {
        seen.add(id);
      }
    }
    const idle = await serving(Plain);
    expect(idle.get(RocketMQListenerRegistry).list()).toEqual([]);
    await idle.close();
    const app = await serving(Plain, { defaultGroup: 'everything' });
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([{ id: 'plain-events', group: 'everything' }]);
    await eventually(
      'a message arrives',
      async () => {
        await app.get(RocketMQTemplate).send('plain-events', { id: 5 });
        return seen.items.length;
      },
      (count) => count > 0,
    );
    expect(seen.items[0]).toBe(5);
    await app.close();
  });

  it('makes a new request-scoped provider for each message, with the message as its request', async () => {
    await cluster.createTopic('scoped');
    const seen = new Arrivals<string>();
    let made = 0;

    @Injectable({ scope: Scope.REQUEST })
    class Tenant {
      constructor(@Inject(REQUEST) private readonly request: RequestContext<Order, RocketMQContext>) {}
      get name() {
        return `${this.request.getContext().getMetadata().tenant} ${this.request.getData().id} ${String(this.request.getPattern() as string)}`;
      }
    }
    @Injectable()
    class Listener {
      private readonly number = (made += 1);
      constructor(private readonly tenant: Tenant) {}

      @RocketMQListener({ topic: 'scoped', group: 'scoped', consumeFrom: 'first', concurrency: 1 })
      take(@Payload('id') id: number) {
        seen.add(`${this.number}: ${this.tenant.name} = ${id}`);
      }
    }
    const app = await cluster.application([Listener, Tenant]);
    const template = app.get(RocketMQTemplate);
    for (const id of [1, 2]) await template.send('scoped', { id }, { properties: { tenant: `t${id}` }, shardingKey: 'one' });
    expect(await seen.atLeast(2)).toEqual(['1: t1 1 scoped = 1', '2: t2 2 scoped = 2']);
    await app.close();
  });

  describe('the original error of those with decorators of Nest', () => {
    const quiet = { logger: ['fatal' as const], abortOnError: false };
    type Start = (controller: Type) => Promise<{ close(): Promise<void> }>;

    const withModule = (controller: Type, options: RocketMQModuleOptions = {}) => {
      @Module({
        imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.embedded.namesrvAddr, startup: 'fail', ...options })],
        controllers: [controller],
      })
      class App {}
      return App;
    };
    const connect = (app: INestApplication) => app.connectMicroservice({ strategy: app.get(RocketMQServer) });

    const setups: Record<string, Start> = {
      'hybrid application, microservices first': (controller) => serving(controller as never),
      'hybrid application, init first': async (controller) => {
        const app = await NestFactory.create(withModule(controller), quiet);
        await app.init();
        connect(app);
        await app.startAllMicroservices();
        return app;
      },
      'microservice that takes the transport from the container': async (controller) => {
        const options = { ...quiet, inject: [RocketMQServer], useFactory: (strategy: RocketMQServer) => ({ strategy }) };
        const app = await NestFactory.createMicroservice<never>(withModule(controller), options as never);
        await app.listen();
        return app;
      },
      'microservice without RocketMQModule': async (controller) => {
        const strategy = RocketMQServer.standalone({ namesrvAddr: cluster.embedded.namesrvAddr, startup: 'fail' });
        @Module({ imports: [RocketMQHandlersModule.forRoot({ strategy })], controllers: [controller] })
        class App {}
        const app = await NestFactory.createMicroservice<MicroserviceOptions>(App, { ...quiet, strategy });
        await app.listen();
        return app;
      },
    };
    const scopes = { 'one instance': Scope.DEFAULT, 'an instance for each message': Scope.REQUEST };
    const cases = Object.keys(setups).flatMap((setup) => Object.keys(scopes).map((scope) => [setup, scope] as const));

    it.each(cases)('is what policies see: %s, %s', async (setup, scope) => {
      const topic = `failing-${cases.findIndex(([one, other]) => one === setup && other === scope)}`;
      await cluster.createTopic(topic);
      const { Failing, failures, expected } = failing(topic, scopes[scope as keyof typeof scopes]);
      const app = await (setups[setup] as Start)(Failing);
      for (const line of expected) await cluster.send(topic, ['{}'], { tags: line.split(':')[0] });
      expect([...(await failures.atLeast(expected.length))].sort()).toEqual(expected);
      await app.close();
    });

    it('is kept for an application that comes later, and once', async () => {
      await cluster.createTopic('failing-again');
      const { Failing, failures } = failing('failing-again');
      const first = await serving(Failing);
      const throws = methodOf(Failing, 'throws');
      await first.close();
      const second = await serving(Failing);
      expect(methodOf(Failing, 'throws')).toBe(throws);
      await cluster.send('failing-again', ['{}'], { tags: 'throws' });
      expect(await failures.atLeast(1)).toEqual(['throws: threw, TypeError: broken']);
      await second.close();
    });

    it('leaves handlers of other transports, and those that it does not serve, as they are', async () => {
      class Base {
        @pattern('inherited', ROCKETMQ_TRANSPORT, { group: 'left-alone' })
        inherited() {
          return undefined;
        }
      }
      @Controller()
      class Others extends Base {
        @pattern('left', Transport.KAFKA, { group: 'left-alone' })
        kafka() {
          return undefined;
        }
        @pattern('left', Symbol('other'), { group: 'left-alone' })
        other() {
          return undefined;
        }
        @pattern('left')
        anyone() {
          return undefined;
        }
        @RocketMQListener({ topic: 'left', group: 'left' })
        ours() {
          return undefined;
        }
        plain() {
          return undefined;
        }
      }
      const methods = () =>
        Object.entries(Object.getOwnPropertyDescriptors(Others.prototype)).map(([name, { value }]) => [name, value as unknown]);
      const before = methods();
      const keys = before.map(([, method]) => Reflect.getMetadataKeys(method as object) as unknown[]);
      const inherited = methodOf(Base, 'inherited');
      const app = await NestFactory.create(withModule(Others), quiet);
      expect(methods()).toEqual(before);
      expect(methods().map(([, method]) => Reflect.getMetadataKeys(method as object) as unknown[])).toEqual(keys);
      expect(methodOf(Base, 'inherited')).not.toBe(inherited);
      await app.close();
    });

    it('is kept for handlers of the transport that setTransportId names', async () => {
      await cluster.createTopic('failing-renamed');
      const SECOND = Symbol('second');
      const failures = new Arrivals<string>();
      const decide = ({ error }: FailedDelivery) => {
        failures.add(error.message);
        return Reject();
      };
      @Controller()
      class Renamed {
        @pattern('failing-renamed', SECOND, { group: 'failing-renamed', consumeFrom: 'first', retry: { decide } })
        take() {
          throw new TypeError('renamed');
        }
      }
      const app = await NestFactory.create(withModule(Renamed), quiet);
      app.get(RocketMQServer).setTransportId(SECOND);
      connect(app);
      await app.startAllMicroservices();
      await app.init();
      await cluster.send('failing-renamed', ['{}']);
      expect(await failures.atLeast(1)).toEqual(['renamed']);
      await app.close();
    });
  });
});
