import {
  Catch,
  Controller,
  Inject,
  Injectable,
  Logger,
  ParseIntPipe,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
  type ArgumentsHost,
  type CallHandler,
  type CanActivate,
  type ExceptionFilter,
  type ExecutionContext,
  type NestInterceptor,
  type Type,
} from '@nestjs/common';
import { REQUEST } from '@nestjs/core';
import { Ctx, EventPattern, MessagePattern, Payload, type RequestContext } from '@nestjs/microservices';
import { EMPTY, tap } from 'rxjs';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  deliveryLogFields,
  MessageAttempt,
  MessageSignal,
  Reject,
  ROCKETMQ_TRANSPORT,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQTemplate,
  type RocketMQContext,
} from '../../src/index.js';
import { OrderPaidListener } from '../generated/order-paid.listener.js';
import { OrderPlacedListener } from '../generated/order-placed.listener.js';
import { Arrivals, signal } from '../kit/listening.js';
import { dead, received, type FeatureWorld } from './feature-world.js';

interface Order {
  readonly id: number;
}

const first = { consumeFrom: 'first' } as const;

/** The examples of handling messages. */
export function handlingFeatures(world: () => FeatureWorld): void {
  it('serves @EventPattern and @MessagePattern of Nest', async () => {
    const seen = new Arrivals<string>();
    @Controller()
    class Bare {
      @EventPattern('bare:placed', ROCKETMQ_TRANSPORT, { ...first, group: 'bare' })
      placed(@Payload() { id }: Order, @Ctx() given: unknown) {
        const context = given as RocketMQContext;
        seen.add(`${id} ${context.getTag()} ${context.getGroup()}`);
        return id === 2 ? Reject('two') : undefined;
      }
      @MessagePattern({ topic: 'bare-asked' }, ROCKETMQ_TRANSPORT, { ...first, group: 'bare-asked' })
      double(@Payload('id') id: number) {
        return 2 * id;
      }
    }
    const app = await world().serving([Bare]);
    const template = app.get(RocketMQTemplate);
    for (const id of [1, 2]) await template.send('bare:placed', { id });
    expect(await received(seen, 2)).toEqual(['1 placed bare', '2 placed bare']);
    expect(await template.sendAndReceive('bare-asked', { id: 21 })).toBe(42);
    await dead(app.get(RocketMQDeadLetters), 'bare', 1);
    await app.close();
  });

  it('calls each listener of a group as often at once as it may be', async () => {
    const open = signal();
    const begun = new Arrivals<number>();
    const others = new Arrivals<number>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'places', group: 'places', concurrency: 2 })
      async take({ id }: Order) {
        begun.add(id);
        await open.fired;
      }
      @RocketMQListener({ ...first, topic: 'places-too', group: 'places' })
      watch({ id }: Order) {
        others.add(id);
      }
    }
    const app = await world().application([Listener]);
    const template = app.get(RocketMQTemplate);
    for (const id of [1, 2, 3, 4]) await template.send('places', { id });
    await received(begun, 2);
    for (const id of [5, 6]) await template.send('places-too', { id });
    expect(await received(others, 2)).toEqual([5, 6]);
    expect(begun.items).toHaveLength(2);
    open.fire();
    expect(await received(begun, 4)).toEqual([1, 2, 3, 4]);
    await app.close();
  });

  it('runs guards, interceptors, pipes and filters', async () => {
    const seen = new Arrivals<string>();
    const note = (context: Pick<RocketMQContext, 'getGroup'>, line: string) => seen.add(`${context.getGroup()}: ${line}`);
    const about = (execution: ExecutionContext) => execution.switchToRpc().getContext<RocketMQContext>();
    class Allows implements CanActivate {
      canActivate(execution: ExecutionContext): boolean {
        note(about(execution), `guard ${execution.getType()}`);
        return true;
      }
    }
    class Around implements NestInterceptor {
      intercept(execution: ExecutionContext, next: CallHandler) {
        note(about(execution), 'before');
        return next.handle().pipe(tap(() => note(about(execution), 'after')));
      }
    }
    @Catch(RangeError)
    class Swallows implements ExceptionFilter {
      catch(error: RangeError, host: ArgumentsHost) {
        note(host.switchToRpc().getContext<RocketMQContext>(), `filter ${error.message}`);
        return EMPTY;
      }
    }
    const groups = ['enhanced-controller', 'enhanced-provider'] as const;
    const [onController, onProvider] = groups.map((group) => {
      class Enhanced {
        @UseGuards(Allows)
        @UseInterceptors(Around)
        @UseFilters(Swallows)
        @RocketMQListener({ ...first, topic: 'enhanced', group, concurrency: 1 })
        take(@Payload('id', ParseIntPipe) id: number, @Ctx() context: RocketMQContext) {
          note(context, `handler ${id}`);
          if (id === 2) throw new RangeError('two');
        }
      }
      return Enhanced;
    }) as [Type, Type];
    Controller()(onController);
    Injectable()(onProvider);
    const app = await world().serving([onController], [onProvider]);
    const template = app.get(RocketMQTemplate);
    for (const id of [1, 2, 'no number']) await template.send('enhanced', { id }, { shardingKey: 'one' });
    for (const group of groups) {
      await dead(app.get(RocketMQDeadLetters), group, 1);
      const lines = seen.items.filter((line) => line.startsWith(group)).map((line) => line.slice(group.length + 2));
      expect(lines.filter((line) => line === 'guard rpc')).toHaveLength(3);
      expect(lines.filter((line) => !/^(guard|before)/.test(line))).toEqual(['handler 1', 'after', 'handler 2', 'filter two']);
    }
    await app.close();
  });

  it('makes a new request-scoped provider for each message', async () => {
    const seen = new Arrivals<string>();
    @Injectable({ scope: Scope.REQUEST })
    class Tenant {
      constructor(@Inject(REQUEST) private readonly request: RequestContext<Order, RocketMQContext>) {}
      get name() {
        return `${this.request.getContext().getMetadata().tenant} ${this.request.getData().id}`;
      }
    }
    @Injectable()
    class Listener {
      constructor(private readonly tenant: Tenant) {}
      @RocketMQListener({ ...first, topic: 'scoped', group: 'scoped' })
      take(@Payload('id') id: number) {
        seen.add(`${this.tenant.name} = ${id}`);
      }
    }
    const app = await world().application([Listener, Tenant]);
    const template = app.get(RocketMQTemplate);
    for (const id of [1, 2]) await template.send('scoped', { id }, { properties: { tenant: `t${id}` } });
    expect(await received(seen, 2)).toEqual(['t1 1 = 1', 't2 2 = 2']);
    await app.close();
  });

  it('gives a handler up that takes too long, tells its signal, and delivers again', async () => {
    const aborted = signal<unknown>();
    const attempts = new Arrivals<number>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'slow', group: 'slow', handlerTimeoutMs: 50, retry: { backoff: [1000] } })
      async take(@MessageAttempt() attempt: number, @MessageSignal() stop: AbortSignal) {
        attempts.add(attempt);
        if (attempt > 1) return;
        await new Promise((resolve) => stop.addEventListener('abort', resolve));
        aborted.fire(stop.reason);
        await new Promise(() => undefined);
      }
    }
    const app = await world().application([Listener]);
    await app.get(RocketMQTemplate).send('slow', { id: 1 });
    expect(String(await aborted.fired)).toContain('Listener.take timed out after 50 ms');
    expect(await received(attempts, 2)).toEqual([1, 2]);
    await app.close();
  });

  it('lets logging find the message wherever it is', async () => {
    const seen = new Arrivals<unknown>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'correlated', group: 'correlated' })
      async take() {
        await Promise.resolve();
        seen.add(deliveryLogFields());
      }
    }
    const app = await world().application([Listener]);
    const { messageId } = await app.get(RocketMQTemplate).send('correlated', { id: 1 });
    const [fields] = await received(seen, 1);
    expect(JSON.stringify(fields)).toContain(messageId);
    await app.close();
  });

  it('runs what `nest g` has made', async () => {
    const lines = new Arrivals<string>();
    const log = (line: string) => /^[0-9A-F]{32}: /.test(line) && lines.add(line);
    Logger.overrideLogger({ log, error: () => undefined, warn: () => undefined });
    const app = await world().serving([OrderPaidListener], [OrderPlacedListener]);
    const template = app.get(RocketMQTemplate);
    // Like Java's consumers they start at the end of their queues, and an Apache broker may skip messages that arrive during their start.
    for (const topic of ['order-placed', 'order-paid']) {
      await eventually(
        `a message to ${topic}`,
        async () => {
          await template.send(topic, topic);
          return lines.items.some((line) => line.endsWith(`: "${topic}"`));
        },
        (found) => found,
      );
    }
    await app.close();
    Logger.overrideLogger(['fatal']);
  });
}
