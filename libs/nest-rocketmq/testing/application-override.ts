import { Inject, Module, type OnApplicationBootstrap } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { types } from 'node:util';
import { filter, firstValueFrom, of, timeout } from 'rxjs';
import { connectionToken, RocketMQClient, RocketMQConnection, RocketMQServer, type RocketMQConnectionOptions } from '../src/index.js';
import { ClientInstance, InvalidInput, runningTests, setStartPosition } from '../src/instrumentation.js';
import type { RocketMQTesting } from './rocketmq-testing.js';
import { confinedTo, mergeOptions, onTestBroker } from './test-options.js';

interface Choices {
  readonly options?: RocketMQConnectionOptions;
  readonly connections?: Readonly<Record<string, RocketMQTesting>>;
}

const BACKGROUND_START_MS = 5000;

const wrappersOf = (modules: ModulesContainer) =>
  [...modules.values()].flatMap(({ providers, controllers, injectables }) => [
    ...providers.values(),
    ...controllers.values(),
    ...injectables.values(),
  ]);

/** Proxies and getters are left alone, because they run the code of the application. */
const isInspectable = (value: unknown): value is object => typeof value === 'object' && value !== null && !types.isProxy(value);

function withFields(instance: unknown): object[] {
  if (!isInspectable(instance)) return [];
  return [instance, ...Object.values(Object.getOwnPropertyDescriptors(instance)).map(({ value }): unknown => value)].filter(isInspectable);
}

function clientOf(value: object): ClientInstance | undefined {
  if (value instanceof RocketMQServer) return value.planSources.connection.unwrap();
  if (value instanceof RocketMQConnection) return value.unwrap();
  return value instanceof ClientInstance ? value : undefined;
}

export const moduleConnections = (modules: ModulesContainer): RocketMQConnection[] =>
  wrappersOf(modules).flatMap(({ token, instance }) =>
    isInspectable(instance) && instance instanceof RocketMQConnection && token === connectionToken(instance.name) ? [instance] : [],
  );

/** Moves the connections of one application to the test broker. */
export class ApplicationOverride {
  private readonly clients = new Set<RocketMQClient>();

  constructor(
    private readonly modules: ModulesContainer,
    readonly broker: Promise<RocketMQTesting>,
    private readonly choices: Choices,
  ) {
    runningTests().applications.add(this);
    // A test may use a client without calling `init`, so each provider is searched as soon as Nest has created it.
    for (const wrapper of wrappersOf(modules)) {
      this.moveClientsOf(wrapper.instance);
      void Promise.resolve(wrapper.settlementSignal?.asPromise()).then(() => this.moveClientsOf(wrapper.instance));
    }
    broker.catch(() => this.release());
  }

  /** Lets new connections of this process reach other clusters again. */
  release(): void {
    runningTests().applications.delete(this);
  }

  async optionsFor(own: RocketMQConnectionOptions, name = ''): Promise<RocketMQConnectionOptions> {
    const { connections = {}, options } = this.choices;
    const testing = new Map(Object.entries(connections)).get(name) ?? (await this.broker);
    return mergeOptions(onTestBroker(testing, own), confinedTo(testing, options));
  }

  async brokers(): Promise<RocketMQTesting[]> {
    return [await this.broker, ...Object.values(this.choices.connections ?? {})];
  }

  /** Moves the clients that have appeared in the meantime. @throws InvalidInput for a connection that cannot be moved */
  async complete(): Promise<void> {
    const connections = moduleConnections(this.modules);
    for (const name of Object.keys(this.choices.connections ?? {}))
      if (!connections.some((connection) => connection.name === name))
        throw new InvalidInput('connections', `the option connections names ${name}, but the application has no such connection`);
    const allowed = [
      ...(await this.brokers()).map(({ namesrvAddr }) => namesrvAddr),
      ...connections.flatMap((connection) => connection.unwrap().namesrvAddresses),
    ];
    const isMoved = ({ namesrvAddresses: all }: ClientInstance) => all.length > 0 && all.every((address) => allowed.includes(address));
    for (const wrapper of wrappersOf(this.modules)) {
      this.moveClientsOf(wrapper.instance);
      const clients = withFields(wrapper.instance).flatMap((value) => clientOf(value) ?? []);
      if (!clients.every(isMoved))
        throw new InvalidInput(
          'namesrvAddr',
          `${String(wrapper.name)} has created its own connection, which RocketMQTestingModule.override() cannot move to the test broker. ` +
            'Use the connection of RocketMQModule, override that provider, or create the connection with testing.connectionOptions',
        );
    }
  }

  async close(): Promise<void> {
    this.release();
    await Promise.all([...this.clients, ...moduleConnections(this.modules)].map((one) => one.close()));
  }

  private moveClientsOf(instance: unknown): void {
    for (const value of withFields(instance)) {
      // Until it calls the constructor of a class, Nest keeps an empty object with its prototype.
      if (!(value instanceof RocketMQClient) || Object.keys(value).length === 0 || this.clients.has(value)) continue;
      this.clients.add(value);
      value.overrideOptions((own) => this.optionsFor(own));
    }
  }
}

/** Makes `init` wait for connections with `startup: 'background'`, because `drain` sees only the consumers that have started. */
@Module({})
export class BackgroundStartModule implements OnApplicationBootstrap {
  constructor(@Inject(ModulesContainer) private readonly modules: ModulesContainer) {
    setStartPosition(modules, BackgroundStartModule, 'afterLast');
  }

  async onApplicationBootstrap(): Promise<void> {
    const starts = moduleConnections(this.modules).map(({ status }) =>
      status.changes.pipe(
        filter((state) => state !== 'connecting'),
        // The test may have stopped the broker on purpose.
        timeout({ first: BACKGROUND_START_MS, with: () => of(undefined) }),
      ),
    );
    await Promise.all(starts.map((start) => firstValueFrom(start)));
  }
}
