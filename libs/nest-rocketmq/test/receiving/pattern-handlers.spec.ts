// What the comparison with Nest's TCP transport cannot show: retries, other senders, and handlers that cannot receive.
import 'reflect-metadata';
import { Catch, Controller, Injectable, NotFoundException, UseFilters, UseInterceptors, type CallHandler } from '@nestjs/common';
import { Ctx, Payload, RpcException, Transport } from '@nestjs/microservices';
import { catchError, firstValueFrom, throwError } from 'rxjs';
import {
  clusterPlan,
  defineTopics,
  MessageProperties,
  patternTopic,
  payloadOf,
  rawCodec,
  Retry,
  RetryException,
  ROCKETMQ_TRANSPORT,
  RocketMQContext,
  RocketMQListener,
  RocketMQRecord,
} from '../../src/index.js';
import { Arrivals } from '../kit/listening.js';
import { failure, onEvent, onRequest, PatternApps, seen, SOON } from '../kit/pattern-apps.js';

const apps = new PatternApps();

describe('a handler', () => {
  it.each([Controller, Injectable])('responds with the error that a filter or an interceptor has mapped: %p', async (kind) => {
    const topic = `mapped-${kind.name}`;
    const on = (tag: string) => RocketMQListener({ topic, group: topic, selector: { tag } });
    const filter = (handle: (error: unknown) => unknown) => {
      @Catch()
      class Filter {
        catch = handle;
      }
      return UseFilters(new Filter());
    };
    const toRpc = (_: unknown, next: CallHandler) => next.handle().pipe(catchError(() => throwError(() => new RpcException('mapped'))));
    const fail = (error: unknown = new Error('secret')) => {
      throw error;
    };
    @kind()
    class Users {
      @on('object')
      @filter(() => throwError(() => ({ message: 'no such user', code: 404, userId: 7 })))
      object() {
        fail();
      }
      @on('exception')
      @filter(() => throwError(() => new RpcException('mapped')))
      exception() {
        fail();
      }
      @on('interceptor')
      @UseInterceptors({ intercept: toRpc })
      interceptor() {
        fail();
      }
      @on('http')
      @UseInterceptors({ intercept: (_: unknown, next: CallHandler) => next.handle() })
      http() {
        fail(new NotFoundException('gone'));
      }
      @on('logged')
      @filter(() => Promise.resolve())
      logged() {
        fail({ message: 'secret' });
      }
    }
    const { template, client } = await apps.started(kind === Controller ? { controllers: [Users] } : { providers: [Users] });
    const errorOf = (tag: string) => template.sendAndReceive(`${topic}:${tag}`, 1).catch((error: RpcException) => error.getError());
    const fields = { message: 'no such user', code: 404, userId: 7 };
    expect(await errorOf('object')).toEqual({ ...failure('no such user'), code: 404, data: fields });
    expect(await errorOf('exception')).toEqual(failure('mapped'));
    expect(await errorOf('interceptor')).toEqual(failure('mapped'));
    expect(await errorOf('http')).toMatchObject({ ...failure('gone'), code: 404 });
    expect(await errorOf('logged')).toEqual(failure('Internal server error'));
    const nestErrorOf = async (tag: string) => (await seen(client.send(`${topic}:${tag}`, 1))).error;
    expect(await nestErrorOf('object')).toEqual(fields);
    expect(await nestErrorOf('interceptor')).toEqual(failure('mapped'));
    expect(await nestErrorOf('logged')).toEqual(failure('Internal server error'));
  });

  it('passes on the metadata of a retried message without what belongs to that message', async () => {
    const passed = new Arrivals<Record<string, string>[]>();
    @Injectable()
    class Orders {
      @RocketMQListener({ topic: 'metadata', group: 'metadata' })
      take(@Ctx() context: RocketMQContext, @MessageProperties() all: Record<string, string>) {
        if (context.getAttempt() === 1) throw new RetryException('not yet', SOON);
        passed.add([context.getMetadata(), all]);
      }
    }
    const { template } = await apps.started({ providers: [Orders] });
    const properties = { tenant: 'acme', REQUEST_ID: '17' };
    const { messageId } = await template.send('metadata:placed', 1, { properties, keys: 'k', shardingKey: 's', delayMs: 1000 });
    const [[metadata = {}, all] = []] = await passed.atLeast(1);
    expect({ ...metadata }).toEqual(properties);
    expect(metadata.UNIQ_KEY).toBe(messageId);
    expect({ ...all }).toMatchObject({ ...properties, UNIQ_KEY: messageId, queueKey: 's' });
    expect((await template.send('metadata-next', 2, { properties: metadata })).messageId).not.toBe(messageId);
  });

  it('decodes a typed topic with its codec', async () => {
    const topics = defineTopics({ raw: { topic: 'typed-raw', payload: payloadOf<Buffer>(), codec: rawCodec } });
    const bodies = new Arrivals<unknown>();
    @Controller()
    class Raw {
      @onEvent(topics.raw)
      take(body: unknown) {
        bodies.add(body);
      }
    }
    const { client } = await apps.started({ controllers: [Raw] });
    await firstValueFrom(client.emit(topics.raw, Buffer.from([0xff])));
    expect(await bodies.atLeast(1)).toEqual([Buffer.from([0xff])]);
  });
});

describe('handlers that share a topic', () => {
  it('repeats only the handler that has failed', async () => {
    const calls = new Arrivals<string>();
    @Controller()
    class Users {
      @onEvent('shared.retry')
      mail(@Ctx() context: RocketMQContext) {
        calls.add(`mail ${context.getAttempt()}`);
      }
      @onEvent('shared.retry')
      index(@Ctx() context: RocketMQContext) {
        calls.add(`index ${context.getAttempt()}`);
        return context.getAttempt() < 3 ? Retry(SOON) : undefined;
      }
    }
    const { client } = await apps.started({ controllers: [Users] });
    await firstValueFrom(client.emit('shared.retry', 1));
    await calls.atLeast(4);
    await apps.testing.drain();
    expect([...calls.items].sort()).toEqual(['index 1', 'index 2', 'index 3', 'mail 1']);
  });

  it('routes the messages of other senders by their tag, and leaves those of other patterns alone', async () => {
    const calls = new Arrivals<string>();
    @Controller()
    class Orders {
      @onEvent('routed:placed')
      placed(@Payload() from: string) {
        calls.add(`placed: ${from}`);
      }
      @onEvent('routed')
      others(@Payload() from: string) {
        calls.add(`others: ${from}`);
      }
    }
    const { client, template } = await apps.started({ controllers: [Orders] });
    await firstValueFrom(client.emit('routed:paid', 'another pattern'));
    await firstValueFrom(client.emit('routed', new RocketMQRecord('record', { tag: 'paid' })));
    await firstValueFrom(client.emit('routed:placed', 'client'));
    await template.send('routed:paid', 'template');
    await calls.atLeast(3);
    await apps.testing.drain();
    expect([...calls.items].sort()).toEqual(['others: record', 'others: template', 'placed: client']);
  });

  it('makes a dead letter of a message that does not say which of two patterns it has', async () => {
    const calls: string[] = [];
    @Controller()
    class Audit {
      @onEvent({ topic: 'ambiguous', cmd: 'read' })
      read() {
        calls.push('read');
      }
      @onEvent({ topic: 'ambiguous', cmd: 'erase' })
      erase() {
        calls.push('erase');
      }
    }
    const { template } = await apps.started({ controllers: [Audit] }, { defaultGroup: 'ambiguous' });
    await template.send('ambiguous', 1);
    expect((await apps.testing.waitFor('%DLQ%ambiguous')).properties.get('deadLetterReason')).toContain('matches more than one pattern');
    expect(calls).toEqual([]);
  });

  it.each([
    ['two requests', onRequest('twice')],
    ['different extras', onEvent('twice', { concurrency: 1 })],
  ])('fails the start for %s, and names both methods', async (_, second) => {
    @Controller()
    class Twice {
      @onEvent('twice')
      first() {}
      @second
      second() {}
    }
    await expect(apps.started({ controllers: [Twice] })).rejects.toThrow(/Twice.first and Twice.second share .* its own group/);
  });
});

describe('a handler that cannot receive', () => {
  it('fails the start if its pattern is invalid, and is only reported if it may be meant for another transport', async () => {
    @Controller()
    class Deaf {
      @onRequest(/user.*/)
      find() {}
    }
    const refusal = /^Deaf.find, .* will not consume messages, because the pattern \/user\.\*\/ is or contains/;
    await apps.started({ controllers: [Deaf] }, { defaultGroup: undefined });
    expect(apps.warnings).toEqual([expect.stringMatching(refusal)]);
    await expect(apps.started({ controllers: [Deaf] })).rejects.toThrow(refusal);
  });

  it('is reported when it has a wildcard or names another transport', async () => {
    @Controller()
    class Moved {
      @onEvent('user.*')
      all() {}
      @onEvent('user.created', Transport.NATS)
      created() {}
    }
    await apps.started({ controllers: [Moved] });
    expect(apps.warnings).toEqual([
      expect.stringMatching(/^Moved.all, .* RocketMQ does not support wildcards/),
      expect.stringContaining('Moved.created will not consume from RocketMQ'),
    ]);
  });

  it.each([
    ['user*', 'does not support wildcards'],
    ['user.v?', 'does not support wildcards'],
    ['user.v[12]', 'does not support wildcards'],
    ['$share/billing/users', 'remove the prefix'],
  ])('is reported when its pattern is %s', async (pattern, remedy) => {
    @Controller()
    class Moved {
      @onEvent(pattern)
      all() {}
    }
    await apps.started({ controllers: [Moved] });
    expect(apps.warnings).toEqual([expect.stringContaining(remedy)]);
  });

  it('fails the start only if it is meant for RocketMQ', async () => {
    @Controller()
    class OnNats {
      @onEvent('user.created', Transport.NATS)
      created() {}
      @onEvent('user.deleted')
      deleted() {}
    }
    @Controller()
    class Deaf {
      @onEvent('user.created', ROCKETMQ_TRANSPORT)
      created() {}
    }
    const options = { defaultGroup: undefined };
    await (await apps.created({ controllers: [OnNats] }, options)).init();
    expect(apps.warnings).toEqual([]);
    await apps.started({ controllers: [OnNats] }, options);
    expect(apps.warnings).toEqual([expect.stringMatching(/^OnNats.deleted, .* has no consumer group/)]);
    await expect(apps.started({ controllers: [Deaf] }, options)).rejects.toThrow('has no consumer group');
  });

  it('is reported when no microservice is connected', async () => {
    @Controller()
    class Forgotten {
      @onEvent('forgotten', ROCKETMQ_TRANSPORT)
      ours() {}
      @onEvent('forgotten.too')
      anyone() {}
    }
    const app = await apps.created({ controllers: [Forgotten] });
    await app.init();
    await app.close();
    expect(apps.warnings).toEqual([
      expect.stringMatching(/^Forgotten.ours, Forgotten.anyone will not consume messages: call app.connectMicroservice/),
    ]);
  });
});

it('plans the topics of patterns inside the namespace, and one group for several handlers', async () => {
  @Controller()
  class Planned {
    @onEvent('user.created')
    mail() {}
    @onEvent('user.created')
    index() {}
  }
  const options = { client: { namespace: 'shop' }, defaultGroup: 'users', topics: [patternTopic({ cmd: 'find' })] };
  const { topics, groups } = clusterPlan(await apps.created({ controllers: [Planned] }, options));
  expect(topics.map(({ topic }) => topic)).toEqual([{ cmd: 'find' }, 'user.created'].map((pattern) => `shop%${patternTopic(pattern)}`));
  expect(groups.map(({ group }) => group)).toEqual(['shop%users']);
});
