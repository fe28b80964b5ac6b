import 'reflect-metadata';
import { type Abstract, type DynamicModule, Injectable, type INestApplicationContext, Logger, Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientInstance, type Credentials, isNoPermission, type PolicySettings } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { firstValueFrom } from 'rxjs';
import {
  MessageAttempt,
  RocketMQClient,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  type RocketMQModuleOptions,
  RocketMQTemplate,
  Reject,
  Retry,
  TransactionListener,
} from '../../src/index.js';
import { Cluster } from '../kit/cluster.js';

const keysOf = (accessKey: string): Credentials => ({ accessKey, secretKey: `secret-of-${accessKey}` });
const allow = (actions: PolicySettings['actions'], ...resources: string[]) =>
  resources.map((resource): PolicySettings => ({ resource, actions, decision: 'Allow' }));

@TransactionListener({ topic: 'orders' })
@Injectable()
class Committing {
  executeLocalTransaction = () => 'commit' as const;
  checkLocalTransaction = () => 'commit' as const;
}

@Injectable()
class Service {
  @RocketMQListener({ topic: 'prices', group: 'prices', consumeFrom: 'first' })
  price() {
    return 300;
  }

  @RocketMQListener({ topic: 'bills', group: 'billing', consumeFrom: 'first' })
  bill() {
    return Reject('never');
  }
}

describe('the operations of an application at servers with access control', () => {
  let cluster: Cluster;
  let root: ClientInstance;
  let service: INestApplicationContext;
  const apps: INestApplicationContext[] = [];
  let names = 0;
  const unique = (prefix: string) => `${prefix}-${(names += 1)}`;

  async function start(
    credentials: () => Credentials,
    providers: Type[] = [],
    options: RocketMQModuleOptions = {},
    imports: DynamicModule[] = [],
  ) {
    const client = { credentials, mqClientApiTimeoutMs: 20_000 };
    @Module({
      imports: [
        RocketMQModule.forRoot({
          namesrvAddr: cluster.namesrvAddr,
          client,
          producer: { group: 'shop', sendMsgTimeoutMs: 20_000 },
          ...options,
        }),
        ...imports,
      ],
      providers,
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    apps.push(app);
    return app;
  }

  async function userWith(policies: readonly PolicySettings[]): Promise<Credentials> {
    const keys = keysOf(unique('user'));
    await root.admin().users.create({ username: keys.accessKey, password: keys.secretKey });
    await root.admin().acls.put(keys.accessKey, policies);
    return keys;
  }

  // The cluster of docs/operations/security.md.
  beforeAll(async () => {
    Logger.overrideLogger(false);
    const broker = {
      authenticationEnabled: true,
      authorizationEnabled: true,
      innerClientAuthenticationCredentials: JSON.stringify(keysOf('root')),
    };
    cluster = await Cluster.start({
      broker: { ...broker, recallMessageEnable: true },
      namesrv: { ...broker, authenticationWhitelist: '101,105,106', authorizationWhitelist: '101,105,106' },
    });
    root = new ClientInstance({ namesrvAddr: cluster.namesrvAddr, credentials: keysOf('root') });
    await root.start();
    for (const topic of ['orders', 'prices', 'bills'])
      await root.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    const keys = await userWith([
      ...allow(['Sub'], 'Topic:prices', 'Group:prices', 'Group:billing'),
      ...allow(['Pub', 'Sub'], 'Topic:bills'),
      ...allow(['Pub'], 'Topic:orders', 'Topic:DefaultCluster_REPLY_TOPIC'),
    ]);
    service = await start(() => keys, [Service]);
    apps.length = 0;
    await service.get(RocketMQTemplate).send('bills', 'unpaid');
    await eventually(
      'a dead letter',
      () => root.deadLetters().list(['billing']),
      ([row]) => row?.messages === 1,
    );
  });
  afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
  afterAll(async () => {
    await service.close();
    await root.shutdown(1000);
    await cluster.stop();
  });

  type Operation = (keys: Credentials) => Promise<unknown>;

  /** The keys change after the start, so that the operation is refused and not the start. */
  const using =
    <T>(
      type: Abstract<T>,
      work: (provider: T) => Promise<unknown>,
      options: RocketMQModuleOptions = {},
      imports: DynamicModule[] = [],
    ): Operation =>
    async (keys) => {
      let current = keysOf('root');
      const app = await start(() => current, [Committing], options, imports);
      current = keys;
      return work(app.get(type));
    };
  const template = (work: (one: RocketMQTemplate) => Promise<unknown>) => using(RocketMQTemplate, work);
  const database = (work: (one: RocketMQDatabase<unknown>) => Promise<unknown>) =>
    using(RocketMQDatabase, work, { transactions: { group: 'shop' } }, [RocketMQDatabaseModule.inMemory(undefined, {})]);
  const letters = (work: (one: RocketMQDeadLetters) => Promise<unknown>) => using(RocketMQDeadLetters, work);
  const proxy = (method: 'emit' | 'send', topic: string) =>
    using(RocketMQConnection, (connection) => firstValueFrom(new RocketMQClient({ connection })[method](topic, 1)));

  const listen =
    (options: { topic?: string; orderly?: true; followQueueDoubling?: true; loadBalancing?: 'message' }): Operation =>
    (keys) =>
      new Promise((resolve, reject) => {
        @Injectable()
        class Listener {
          @RocketMQListener({ topic: 'bills', group: unique('readers'), consumeFrom: 'first', ...options })
          take() {
            resolve(started);
          }
        }
        const started = start(() => keys, [Listener]).catch(reject);
      });

  async function sendBatch(one: RocketMQTemplate) {
    await one.sendBatch('orders', [1, 2]);
  }

  async function recall(one: RocketMQTemplate) {
    const { recallHandle = '' } = await service.get(RocketMQTemplate).send('orders', 1, { delayMs: 600_000 });
    await one.recall('orders', recallHandle);
  }

  async function redrive(one: RocketMQDeadLetters) {
    expect(await one.redrive('billing', { from: 'first', limit: 1 })).toMatchObject({
      redriven: 1,
      ended: expect.not.stringMatching('failed'),
    });
  }

  const denyTopics = { resource: 'Topic:*', actions: ['All'], decision: 'Deny' } as const;
  // The permissions of the table in docs/reference/nest/security.md.
  const sending = allow(['Pub'], 'Topic:orders', 'Topic:prices');
  const consuming = allow(['Sub'], 'Topic:bills', 'Group:readers*');
  const repairingByGroup = allow(['Get', 'Sub'], 'Group:billing', 'Group:billing_redrive', 'Group:TOOLS_CONSUMER');
  const repairing = [
    ...repairingByGroup,
    ...allow(['Get', 'Sub'], 'Topic:%DLQ%billing'),
    { ...denyTopics, policyType: 'Default' } as const,
  ];
  const message = { destination: 'orders', payload: 1 };

  it.each<[string, PolicySettings[], Operation]>([
    ['send', sending, template((one) => one.send('orders', 1))],
    ['send with a delay', sending, template((one) => one.send('orders', 1, { delayMs: 600_000 }))],
    ['send with a sharding key', sending, template((one) => one.send('orders', 1, { shardingKey: 'key' }))],
    ['sendBatch', sending, template(sendBatch)],
    ['sendAndReceive', sending, template((one) => one.sendAndReceive('prices', 1))],
    ['sendInTransaction', sending, template((one) => one.sendInTransaction(message, undefined))],
    ['database.sendInTransaction', sending, database((one) => one.sendInTransaction(message, () => Promise.resolve()))],
    ['recall', sending, template(recall)],
    ['ClientProxy.emit', sending, proxy('emit', 'orders')],
    ['ClientProxy.send', sending, proxy('send', 'prices')],
    ['receive', consuming, template((one) => one.receive('bills', { group: unique('readers'), timeoutMs: 50 }))],
    ['a listener', consuming, listen({})],
    ['a listener in order', consuming, listen({ orderly: true, followQueueDoubling: true })],
    ['a listener that shares messages', consuming, listen({ loadBalancing: 'message' })],
    ['ensureTopics', allow(['Create'], 'Topic:new*'), (keys) => start(() => keys, [], { ensureTopics: 'create', topics: [unique('new')] })],
    ['list of dead letters', repairing, letters((one) => one.list({ groups: ['billing'] }))],
    ['peek at dead letters', repairing, letters((one) => one.peek('billing'))],
    ['redrive of dead letters', repairing, letters(redrive)],
    ['dismissal of dead letters', repairing, letters((one) => one.dismiss('billing').then(() => one.restore('billing')))],
    ['redrive with policies for the groups alone', repairingByGroup, letters(redrive)],
    ['a listener of dead letters', allow(['Get', 'Sub'], 'Topic:%DLQ%billing', 'Group:readers*'), listen({ topic: '%DLQ%billing' })],
  ])('%s needs its permissions and no more', async (_, policies, operation) => {
    const outcomeOf = (keys: Credentials) =>
      operation(keys).then(
        () => 'done',
        (error: unknown) => (isNoPermission(error) ? 'refused' : error),
      );
    const allowed = await userWith(policies);
    expect({
      unknownUser: await outcomeOf(keysOf('unknown')),
      wrongSecret: await outcomeOf({ ...allowed, secretKey: 'wrong' }),
      otherResources: await outcomeOf(await userWith(allow(['All'], 'Topic:gardens', 'Group:gardens'))),
      allowed: await outcomeOf(allowed),
      superUser: await outcomeOf(keysOf('root')),
    }).toEqual({ unknownUser: 'refused', wrongSecret: 'refused', otherResources: 'refused', allowed: 'done', superUser: 'done' });
  });

  it.each([
    [['Sub'], 0],
    [['Sub', 'Get'], 1],
  ] as const)('retries shared messages with %j, and counts %i of them in the lag', async (actions, lag) => {
    const group = unique('readers');
    const keys = await userWith(allow([...actions], 'Topic:bills', `Group:${group}`));
    let attempts = 0;
    @Injectable()
    class Failing {
      @RocketMQListener({ topic: 'bills', group, consumeFrom: 'first', loadBalancing: 'message' })
      take(@MessageAttempt() attempt: number) {
        attempts = Math.max(attempts, attempt);
        return Retry({ delayMs: attempt < 3 ? 0 : 600_000 });
      }
    }
    const registry = (await start(() => keys, [Failing])).get(RocketMQListenerRegistry);
    await eventually(async () => attempts === 3 && (await registry.lag(group)) === lag);
  });

  it('stores a one-way message only for a user who may send', async () => {
    await root.admin().topics.createOrUpdate({ topic: 'notes', readQueueNums: 1, writeQueueNums: 1 });
    const allowed = await userWith(allow(['Pub'], 'Topic:notes'));
    let current = allowed;
    const one = (await start(() => current)).get(RocketMQTemplate);
    const offsets = [(await one.send('notes', 0)).queueOffset];
    for (const keys of [keysOf('unknown'), { ...allowed, secretKey: 'wrong' }, await userWith(sending), allowed]) {
      current = keys;
      await one.sendOneway('notes', 1);
      current = allowed;
      offsets.push((await one.send('notes', 2)).queueOffset);
    }
    expect(offsets).toEqual([0, 1, 2, 3, 5]);
  });

  it('fails with the first forbidden group, and a later group neither receives a message nor stores an offset', async () => {
    const [allowed, forbidden, later, last] = [unique('allowed'), unique('forbidden'), unique('later'), unique('last')];
    const keys = await userWith(allow(['Sub'], 'Topic:bills', `Group:${allowed}`, `Group:${later}`));
    const receivers: string[] = [];
    const providers = [allowed, forbidden, later, last].map((group) => {
      class Listener {
        @RocketMQListener({ id: group, topic: 'bills', group, consumeFrom: 'last' })
        take() {
          receivers.push(group);
        }
      }
      return Listener;
    });
    const error = await start(() => keys, providers).catch((thrown: unknown) => thrown);
    expect(isNoPermission(error)).toBe(true);
    expect(error).toMatchObject({ message: expect.stringContaining(forbidden) });
    expect(receivers).not.toContain(later);
    const { groups, members } = root.admin();
    expect([(await groups.progress(allowed)).length > 0, await groups.progress(later)]).toEqual([true, []]);
    for (const group of [allowed, later]) expect((await members.ofGroup(group)).items).toEqual([]);
  });

  it('does not start without keys', async () => {
    expect(await start(() => keysOf('root'), [], { client: {} }).catch(isNoPermission)).toBe(true);
  });
});
