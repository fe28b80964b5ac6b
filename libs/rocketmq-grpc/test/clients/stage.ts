import 'reflect-metadata';
import { ConsoleLogger, Injectable } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import {
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
  springCodec,
  TransactionListener,
  type TransactionMessage,
} from 'nest-rocketmq';
import { ClientInstance, type ReceivedMessage } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually } from 'rocketmq-core/internal/testing';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { root, secured } from '../kit/bed.js';
import { Driver, type Kind, type PublishedClient, warmUp } from './driver.js';

export interface Servers {
  readonly brokerAddress: string;
  readonly grpcEndpoint: string;
  /** For a broker that does not list the clients of its gateway. */
  readonly countSdkMembers?: (group: string) => Promise<number | undefined>;
  /** Apache filters each pull by the subscription with the highest version, which may be that of a member that has just left. */
  readonly keepsFormerFilter?: boolean;
  restartBroker(): Promise<void>;
  stop(): Promise<unknown>;
}

export type StartServers = (namesrvAddr: string, storeFolder: string) => Promise<Servers>;

export const brokerSettings = {
  ...secured,
  innerClientAuthenticationCredentials: JSON.stringify(root),
  enablePropertyFilter: true,
  messageDelayLevel: Array(18).fill('1s').join(' '),
  transactionTimeOut: 1000,
  transactionCheckInterval: 1000,
  transactionCheckMax: 1000,
};
/** A consumer waits for its open receives when it shuts down. */
export const gatewaySettings = { grpcClientConsumerMaxLongPollingTimeoutMillis: 5000 };

const user = { accessKey: 'neighbour', secretKey: 'secret of the neighbour' };

@TransactionListener({ name: 'by-body' })
@Injectable()
class ByBody {
  executeLocalTransaction({ payload }: TransactionMessage<string>) {
    return payload === 'commit' || payload === 'rollback' ? payload : 'unknown';
  }

  checkLocalTransaction({ payload }: TransactionMessage<string>) {
    return payload === 'rollback' ? 'rollback' : 'commit';
  }
}

/** Servers with users, a Nest application, and the processes of the published clients. */
export class Stage {
  servers: Servers;
  private nest: TestingModule;
  private operator: ClientInstance;
  private readonly home = temporaryFolder('clients');
  private readonly namesrv = new NameServer({ config: { listenPort: 0 } });
  private readonly drivers = new Map<string, Driver>();
  private readonly stops: (() => Promise<unknown>)[] = [() => this.namesrv.stop(0)];

  async start(startServers: StartServers): Promise<void> {
    await this.namesrv.start();
    const namesrvAddr = this.namesrv.address;
    this.servers = await startServers(namesrvAddr, this.home.folder);
    this.operator = new ClientInstance({ namesrvAddr, credentials: root });
    this.stops.push(
      () => this.servers.stop(),
      () => this.operator.shutdown(0),
    );
    await warmUp(this.servers.grpcEndpoint);
    const { users, acls } = this.operator.admin();
    const broker = { address: this.servers.brokerAddress };
    await users.create({ username: user.accessKey, password: user.secretKey }, broker);
    const resources = ['Topic:open-*', 'Group:open-*', 'Topic:RMQ_SYS_TRANS_HALF_TOPIC'];
    await acls.put(
      user.accessKey,
      resources.map((resource) => ({ resource, actions: ['Pub', 'Sub'], decision: 'Allow' })),
      broker,
    );
    const imports = [
      RocketMQModule.forRoot({ namesrvAddr, codec: springCodec, client: { credentials: root }, producer: { group: 'nest' } }),
    ];
    this.nest = await (
      await Test.createTestingModule({ imports, providers: [ByBody] })
        .setLogger(new ConsoleLogger({ logLevels: ['fatal'] }))
        .compile()
    ).init();
    this.stops.push(() => this.nest.close());
  }

  async stop(): Promise<void> {
    await Promise.all([...this.drivers.values()].map((driver) => driver.kill()));
    for (const stop of this.stops.reverse()) await stop();
    this.home.remove();
  }

  /** One process for each client and role. Its user may use the names that begin with `open-`. */
  driver(client: PublishedClient, role = 'main'): Driver {
    const key = `${client.name} ${role}`;
    const address = client.isRemoting === true ? this.namesrv.address : this.servers.grpcEndpoint;
    const driver = this.drivers.get(key) ?? new Driver(client, address, user, this.home.folder);
    this.drivers.set(key, driver);
    return driver;
  }

  /** A topic, and a group of the same name that allows one retry. */
  async create(name: string, kind: Kind): Promise<void> {
    const { topics, groups } = this.operator.admin();
    const groupRetryPolicy = { type: 'CUSTOMIZED', customizedRetryPolicy: { next: [1000] } } as const;
    const create = async () => {
      await groups.createOrUpdate({ groupName: name, retryMaxTimes: 1, consumeMessageOrderly: kind === 'FIFO', groupRetryPolicy });
      await topics.createOrUpdate({ topic: name, readQueueNums: 2, writeQueueNums: 2, attributes: new Map([['+message.type', kind]]) });
    };
    await eventually(`the topic ${name}`, create, () => true);
    await eventually(`the route of ${name}`, () => topics.route(name), Boolean);
  }

  async untilMembers({ isRemoting }: PublishedClient, group: string, count: number): Promise<void> {
    const { brokerAddress, countSdkMembers } = this.servers;
    const listed = async () => (await this.operator.admin().groups.connections(group, brokerAddress))?.connectionSet.length;
    const members = isRemoting === true || countSdkMembers === undefined ? listed : () => countSdkMembers(group);
    await eventually(`${count} members of ${group}`, members, (found) => found === count, { pauseMs: 250 });
  }

  async untilFilter(group: string, expression: string): Promise<void> {
    const connections = () => this.operator.admin().groups.connections(group, this.servers.brokerAddress);
    await eventually(`the filter of ${group}`, connections, (found) => found?.subscriptionTable.get(group)?.subString === expression);
  }

  /** Sends from Nest what `Driver.send` sends, but without a priority: our producer has none. */
  async send(destination: string, kind: Kind, ...payloads: string[]): Promise<void> {
    const template = this.nest.get(RocketMQTemplate);
    const options = {
      keys: 'key',
      properties: { colour: '红' },
      timeoutMs: 60_000,
      ...(kind === 'FIFO' && { shardingKey: 'one' }),
      ...(kind === 'DELAY' && { delayMs: 2000 }),
    };
    for (const payload of payloads) {
      if (kind === 'TRANSACTION')
        await template.sendInTransaction({ destination, payload, ...options }, undefined, { listener: 'by-body' });
      else await template.send(destination, payload, options);
    }
  }

  /** Starts a Nest listener that fails as `Driver.consume` does. @returns the growing list of its deliveries */
  async listen(topic: string, orderly = false): Promise<ReceivedMessage[]> {
    const messages: ReceivedMessage[] = [];
    const group = `nest-${topic}`;
    await this.nest.get(RocketMQListenerRegistry).register<string>({
      id: group,
      topic,
      group,
      orderly,
      consumeFrom: 'first',
      maxReconsumeTimes: 1,
      handler(payload, context) {
        const message = context.getMessage();
        messages.push(message);
        if (payload === 'fail-always' || (payload === 'fail-once' && message.reconsumeTimes === 0)) throw new Error(payload);
      },
    });
    return messages;
  }

  async untilDeadLetters(group: string, count: number): Promise<void> {
    const list = () => this.operator.deadLetters().list([group]);
    await eventually(`the dead letters of ${group}`, list, ([letters]) => letters?.messages === count, { pauseMs: 250 });
  }
}
