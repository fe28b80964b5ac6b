import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Injectable, Logger, Module, Scope, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  defineTopics,
  payloadOf,
  RocketMQModule,
  RocketMQRecordBuilder,
  RocketMQTemplate,
  TransactionListener,
  type RocketMQTransactionListener,
  type TransactionMessage,
} from '../../src/index.js';
import { Cluster } from '../kit/cluster.js';
import { signal } from '../kit/listening.js';

interface Order {
  readonly id: number;
}

const topics = defineTopics({ placed: { topic: 'tx-orders', tag: 'placed', payload: payloadOf<Order>() } });

@TransactionListener({ topic: 'tx-record' })
@Injectable()
class Records implements RocketMQTransactionListener {
  executeLocalTransaction() {
    return 'commit' as const;
  }
  checkLocalTransaction() {
    return 'commit' as const;
  }
}

describe('transactions', () => {
  let cluster: Cluster;

  beforeAll(async () => {
    Logger.overrideLogger(false);
    cluster = await Cluster.start({ broker: { transactionTimeOut: 1000, transactionCheckInterval: 300 } });
  });
  afterAll(() => cluster.stop());

  async function running(...providers: Type[]) {
    @Module({
      imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, producer: { group: 'shop' } })],
      providers,
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    return { app, template: app.get(RocketMQTemplate) };
  }

  it('shows a message when its listener commits, and never when it rolls back; the listener is that of topic and tag', async () => {
    const inbox = await cluster.inbox('tx-orders', 'tx-other');
    const calls: unknown[] = [];
    @TransactionListener({ topic: topics.placed })
    @Injectable()
    class Orders implements RocketMQTransactionListener<Order, string> {
      executeLocalTransaction({ payload, keys, tag, properties }: TransactionMessage<Order>, arg: string) {
        calls.push(['Orders', payload.id, arg, keys, tag, properties.get('p')]);
        return payload.id === 1 ? ('commit' as const) : ('rollback' as const);
      }
      checkLocalTransaction() {
        return 'unknown' as const;
      }
    }
    @TransactionListener({ topic: () => 'tx-other', name: 'other' })
    @Injectable()
    class Other implements RocketMQTransactionListener {
      executeLocalTransaction(_message: TransactionMessage, arg: unknown) {
        calls.push(['Other', arg]);
        return Promise.resolve('commit' as const);
      }
      checkLocalTransaction() {
        return 'unknown' as const;
      }
    }
    const { app, template } = await running(Orders, Other);
    const message = { destination: topics.placed, payload: { id: 1 }, keys: 'k1', properties: { p: 'v' } };
    const committed = await template.sendInTransaction(message, 'arg');
    const rolledBack = await template.sendInTransaction({ destination: topics.placed, payload: { id: 2 } });
    await template.sendInTransaction({ destination: 'tx-other', payload: 3 });
    await template.sendInTransaction({ destination: 'tx-orders:else', payload: 4 }, 'named', { listener: 'other' });
    expect(calls).toEqual([
      ['Orders', 1, 'arg', ['k1'], 'placed', 'v'],
      ['Orders', 2, undefined, [], 'placed', undefined],
      ['Other', undefined],
      ['Other', 'named'],
    ]);
    expect([committed.transactionState, rolledBack.transactionState]).toEqual(['commit', 'rollback']);
    const bodies = (await inbox.first(3)).map(({ body }) => body.toString()).sort();
    expect(bodies).toEqual(['3', '4', '{"id":1}']);
    await expect(template.sendInTransaction({ destination: 'tx-orders:nobody', payload: 1 })).rejects.toThrow('tx-orders:nobody');
    await app.close();
  });

  it.each([
    [{}, 'requires producer.group'],
    [{ transactions: { group: 'nest-producer-transactions' } }, 'commit'],
  ])('sends only with a group of its own, but starts without one (%j)', async (options, end) => {
    @TransactionListener({ topic: 'tx-groups' })
    class Grouped extends Records {}
    const imports = [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, ...options })];
    const app = await NestFactory.createApplicationContext({ module: class App {}, imports, providers: [Grouped] }, { logger: false });
    const sent = app.get(RocketMQTemplate).sendInTransaction({ destination: 'tx-groups', payload: 1 });
    expect(await sent.then(({ transactionState }) => transactionState, String)).toContain(end);
    await app.close();
  });

  it('does not roll a message back on the word of a listener that has been destroyed', async () => {
    const inbox = await cluster.inbox('tx-closing');
    const checked = signal();
    @TransactionListener({ topic: 'tx-closing' })
    @Injectable()
    class Orders implements RocketMQTransactionListener {
      private readonly saved = new Set([1]);
      executeLocalTransaction() {
        return 'unknown' as const;
      }
      checkLocalTransaction() {
        checked.fire();
        return this.saved.has(1) ? ('commit' as const) : ('rollback' as const);
      }
      async onModuleDestroy() {
        this.saved.clear();
        await checked.fired;
      }
    }
    const { app, template } = await running(Orders);
    await template.sendInTransaction({ destination: 'tx-closing', payload: 1 });
    await app.close();
    const next = await running(Orders);
    expect(await inbox.first(1)).toHaveLength(1);
    await next.app.close();
  });

  it.each([
    ['key', { shardingKey: 'order' }],
    ['selector', { selector: <Queue>(queues: readonly Queue[]) => queues[0] as Queue }],
  ] as const)('stores a committed message before the next one with its %s', async (name, choice) => {
    const destination = `tx-steps-${name}`;
    const inbox = await cluster.inbox(destination);
    const { app, template } = await running(Records);
    for (let step = 0; step < 20; step += 2) {
      await template.sendInTransaction({ destination, payload: step, ...choice }, undefined, { listener: 'Records' });
      await template.send(destination, step + 1, choice);
    }
    const stored = (await inbox.first(20)).toSorted((a, b) => a.queueOffset - b.queueOffset);
    expect(stored.map(({ body }) => Number(body.toString()))).toEqual([...stored.keys()]);
    await app.close();
  });

  it('takes a record for a payload, and refuses one with a delay', async () => {
    const inbox = await cluster.inbox('tx-record');
    const { app, template } = await running(Records);
    const execute = jest.spyOn(app.get(Records), 'executeLocalTransaction');
    const record = new RocketMQRecordBuilder({ id: 1 }).setKeys('k1').setTag('own').setProperty('p', 'v');
    await template.sendInTransaction({ destination: 'tx-record', payload: record.build() });
    expect(execute.mock.calls).toMatchObject([[{ payload: { id: 1 }, keys: ['k1'], tag: 'own' }, undefined]]);
    const [message] = await inbox.first(1);
    expect(message).toMatchObject({ keys: ['k1'], tags: 'own' });
    expect([message?.body.toString(), message?.properties.get('p')]).toEqual(['{"id":1}', 'v']);
    const delayed = template.sendInTransaction({ destination: 'tx-record', payload: record.setDelayLevel(1).build() });
    await expect(delayed).rejects.toThrow('a transactional message cannot be delayed');
    await app.close();
  });

  it('asks the listener of the message after a restart', async () => {
    const inbox = await cluster.inbox('tx-restart');
    const asked: unknown[] = [];
    const listeners = (executed: 'unknown' | 'rollback', checked: 'commit' | 'rollback'): Type[] => {
      class Base implements RocketMQTransactionListener<Order> {
        executeLocalTransaction() {
          return executed;
        }
        checkLocalTransaction({ payload, transactionId, keys }: TransactionMessage<Order>) {
          asked.push([this.constructor.name, payload.id, transactionId, keys]);
          return checked;
        }
      }
      @TransactionListener({ topic: 'tx-restart', tag: 'a' })
      @Injectable()
      class ListenerA extends Base {}
      @TransactionListener({ topic: 'tx-restart', tag: 'b' })
      @Injectable()
      class ListenerB extends Base {}
      return [ListenerA, ListenerB];
    };
    const first = await running(...listeners('unknown', 'rollback'));
    const { transactionId } = await first.template.sendInTransaction({ destination: 'tx-restart:b', payload: { id: 7 }, keys: 'k' });
    await first.app.close();
    asked.length = 0;
    const second = await running(...listeners('rollback', 'commit'));
    const [message] = await inbox.first(1);
    expect(message).toMatchObject({ messageId: transactionId, tags: 'b' });
    expect(asked[0]).toEqual(['ListenerB', 7, transactionId, ['k']]);
    await second.app.close();
  });

  it('leaves a transaction to its sender, even after a change of its topic, when another service has the same group and listener name', async () => {
    const inbox = await cluster.inbox('tx-mine', 'tx-theirs', 'tx-moved');
    const serviceOf = (topic: string, checked: 'commit' | 'rollback') => {
      @TransactionListener({ topic })
      class Refunds {
        executeLocalTransaction = () => 'unknown' as const;
        checkLocalTransaction = () => checked;
      }
      return running(Refunds);
    };
    const declined = signal();
    const warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation((text) => {
      if (String(text).includes('on topic tx-mine, which Refunds does not recognize')) declined.fire();
    });
    const sender = await serviceOf('tx-mine', 'commit');
    const { transactionId } = await sender.template.sendInTransaction({ destination: 'tx-mine', payload: 1 });
    await sender.app.close();
    const other = await serviceOf('tx-theirs', 'rollback');
    await declined.fired;
    const restarted = await serviceOf('tx-moved', 'commit');
    expect(await inbox.first(1)).toMatchObject([{ messageId: transactionId }]);
    warn.mockRestore();
    await Promise.all([other.app.close(), restarted.app.close()]);
  });

  it('treats an error of the local transaction as an unknown end, which the check decides', async () => {
    const inbox = await cluster.inbox('tx-failed');
    @TransactionListener({ topic: 'tx-failed' })
    @Injectable()
    class Checked implements RocketMQTransactionListener {
      executeLocalTransaction() {
        return Promise.reject(new Error('lost connection'));
      }
      checkLocalTransaction() {
        return 'commit' as const;
      }
    }
    const { app, template } = await running(Checked);
    const failed = await template.sendInTransaction({ destination: 'tx-failed', payload: 1 });
    expect(failed).toMatchObject({ transactionState: 'unknown', localError: new Error('lost connection') });
    expect(await inbox.first(1)).toMatchObject([{ messageId: failed.transactionId }]);
    await app.close();
  });

  it('does not start with a listener that has no check', async () => {
    @Injectable()
    class Unchecked {
      executeLocalTransaction() {
        return 'commit' as const;
      }
    }
    TransactionListener({ topic: 'tx-orders' })(Unchecked as never);
    await expect(running(Unchecked)).rejects.toThrow('Unchecked has no checkLocalTransaction');
  });

  it('does not start with two listeners for one message, nor with one that no check can reach', async () => {
    class Base implements RocketMQTransactionListener {
      executeLocalTransaction() {
        return 'commit' as const;
      }
      checkLocalTransaction() {
        return 'commit' as const;
      }
    }
    @TransactionListener({ topic: 'tx-orders', tag: 'x' })
    @Injectable()
    class One extends Base {}
    @TransactionListener({ topic: 'tx-orders' })
    @Injectable()
    class Two extends Base {}
    @TransactionListener()
    @Injectable({ scope: Scope.REQUEST })
    class PerRequest extends Base {}
    @TransactionListener()
    @Injectable({ scope: Scope.TRANSIENT })
    class Transient extends Base {}
    await expect(running(One, Two)).rejects.toThrow('the transaction listeners One and Two both handle messages sent to tx-orders:x');
    await expect(running(PerRequest)).rejects.toThrow('PerRequest is a request-scoped transaction listener');
    await expect(running(Transient)).rejects.toThrow('Transient is a transient transaction listener');
  });
});
