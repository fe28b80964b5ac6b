import { join } from 'node:path';
import { Broker, type BrokerOptions, type NewUser } from 'rocketmq-core/broker';
import { ClientInstance } from 'rocketmq-core/client';
import { SystemClock, type Clock, type Logger, type Timer } from 'rocketmq-core/internal/runtime';
import { NameServer } from 'rocketmq-core/namesrv';
import type { GrpcSettings } from 'rocketmq-core/internal/service';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { Gateway } from '../../src/index.js';
import { RawClient } from './raw-client.js';
import { OutageLog } from '../../../rocketmq-core/test/kit/outage-log.js';

/** Runs like the system clock, and can skip ahead. */
class SkippingClock extends SystemClock implements Clock {
  readonly timers = new Set<{ readonly dueMs: number; readonly fire: () => void; timer: Timer }>();
  private skippedMs = 0;

  override now(): number {
    return super.now() + this.skippedMs;
  }

  override monotonic(): number {
    return super.monotonic() + this.skippedMs;
  }

  override after(delayMs: number, callback: () => void): Timer {
    const fire = () => this.timers.delete(entry) && callback();
    const entry: { dueMs: number; fire: () => void; timer: Timer } = {
      dueMs: this.monotonic() + delayMs,
      fire,
      timer: super.after(delayMs, fire),
    };
    this.timers.add(entry);
    return { cancel: () => this.timers.delete(entry) && entry.timer.cancel() };
  }

  /** Resolves when the timers that fell due have fired. */
  skip(ms: number): Promise<void> {
    this.skippedMs += ms;
    for (const entry of this.timers) {
      entry.timer.cancel();
      entry.timer = super.after(entry.dueMs - this.monotonic(), entry.fire);
    }
    return new Promise((resolve) => this.after(0, resolve));
  }
}

export const smallStore = {
  mappedFileSizeCommitLog: 2 ** 24,
  mappedFileSizeConsumeQueue: 20_000,
  mappedFileSizeTimerLog: 2 ** 20,
  maxHashSlotNum: 100,
  maxIndexNum: 10_000,
};
export const root = { accessKey: 'root', secretKey: 'secret of root' };
export const secured = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: root.accessKey, password: root.secretKey }),
};

/** May send and consume under the names that begin with its own. The password is `secret of <name>`. */
export function owner(username: string, sourceIps: string[] = []): NewUser {
  const entries = ['Topic', 'Group'].map((type) => ({
    resource: `${type}:${username}*`,
    actions: ['Pub', 'Sub'],
    decision: 'Allow',
    sourceIps,
  }));
  return { username, password: `secret of ${username}`, policies: [{ policyType: 'Custom', entries }] };
}

interface NodeOptions extends Pick<BrokerOptions, 'intercept'> {
  readonly broker?: BrokerOptions['config'];
  readonly grpc?: Partial<GrpcSettings>;
  readonly users?: NewUser[];
}

/** A name server, and brokers with their gateways, in this process. */
export class Bed {
  readonly clock = new SkippingClock();
  /** Warnings and errors, as `message fields`. */
  readonly logged: string[] = [];
  readonly logger: Logger = {
    log: (level, text, fields) => void ((level === 'warn' || level === 'error') && this.logged.push(`${text} ${JSON.stringify(fields)}`)),
  };
  readonly namesrv = new NameServer({ config: { listenPort: 0 }, logger: this.logger });
  /** Of the broker `broker-a`. */
  broker: Broker;
  gateway: Gateway;
  remoting: ClientInstance;
  private readonly home = temporaryFolder('grpc');
  private readonly stops: (() => Promise<unknown>)[] = [() => this.namesrv.stop(0)];

  static async start(options: NodeOptions = {}): Promise<Bed> {
    const bed = new Bed();
    await bed.namesrv.start();
    Object.assign(bed, await bed.addBroker('broker-a', options));
    // When the broker's clock skips ahead, it closes this client's connection as idle.
    bed.remoting = new ClientInstance({ namesrvAddr: bed.namesrv.address, credentials: root, logger: new OutageLog() });
    await bed.remoting.start();
    bed.stops.push(() => bed.remoting.shutdown(0));
    return bed;
  }

  get admin() {
    return this.remoting.admin();
  }

  async addBroker(
    brokerName: string,
    { users = [], intercept, ...options }: NodeOptions = {},
  ): Promise<{ broker: Broker; gateway: Gateway }> {
    const { clock, logger } = this;
    const place = { brokerName, listenPort: 0, namesrvAddr: this.namesrv.address, storePathRootDir: join(this.home.folder, brokerName) };
    const config = { ...smallStore, ...place, recallMessageEnable: true, ...options.broker };
    const broker = new Broker({ config, clock, logger, intercept, newUsers: () => Promise.resolve(users) });
    await broker.start();
    this.stops.push(() => broker.stop(0));
    return { broker, gateway: await this.addGateway(broker, options.grpc) };
  }

  async addGateway(broker: Broker, config: Partial<GrpcSettings> = {}): Promise<Gateway> {
    const gateway = (await Gateway.open({ broker, clock: this.clock, config: { grpcServerPort: 0, ...config } })) as Gateway;
    this.stops.push(() => gateway.stop(1000));
    return gateway;
  }

  client(...[endpoint = this.gateway.endpoint, headers, options]: Partial<ConstructorParameters<typeof RawClient>>): RawClient {
    const client = new RawClient(endpoint, headers, options);
    this.stops.push(() => client.close());
    return client;
  }

  /** On all brokers. */
  async createTopic(topic: string, type?: string): Promise<void> {
    await this.admin.topics.createOrUpdate({
      topic,
      readQueueNums: 4,
      writeQueueNums: 4,
      ...(type && { attributes: new Map([['+message.type', type]]) }),
    });
  }

  /** Lets time pass, in which the clients send their heartbeats. */
  async pass(ms: number, ...clients: RawClient[]): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= 10_000) {
      await this.clock.skip(Math.min(leftMs, 10_000));
      // The second one comes after the requests and the PING that the gateway has begun meanwhile.
      for (const client of [...clients, ...clients]) await client.call('Heartbeat', {});
    }
  }

  async stop(): Promise<void> {
    for (const stop of this.stops.splice(0).reverse()) await stop();
    this.home.remove();
  }
}
