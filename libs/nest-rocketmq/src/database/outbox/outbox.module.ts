import { ConfigurableModuleBuilder, Module, type OnModuleInit } from '@nestjs/common';
import { parseSwitch } from 'rocketmq-core/internal/client';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { connectionToken, DEFAULT_CONNECTION, EMBEDDED_TOKEN } from '../../rocketmq.tokens.js';
import { addRelay, expectRelay } from './connection-relay.js';
import { Destinations, type EmbeddedCluster } from './destinations.js';
import type { OutboxStore } from './outbox-store.js';
import type { RelayOptions } from './relay-loop.js';
import { RocketMQOutbox } from './rocketmq-outbox.js';

export interface RocketMQOutboxModuleOptions {
  /** Your own store, in which the messages wait. */
  readonly store: OutboxStore<never>;
  /**
   * Settings of the relay that sends the messages. False: this process only adds messages, and another process sends them. Default: a relay with
   * default settings.
   */
  readonly relay?: RelayOptions | false;
}

export interface RocketMQOutboxModuleExtras {
  /** Name of the connection. Default `default`. */
  connection?: string;
  /** Whether all modules can inject RocketMQOutbox without importing this module. Default true. */
  isGlobal?: boolean;
}

const OPTIONS = 'nest-rocketmq:outbox-options';

/** Hands the store and its relay to the connection, which starts and stops them. */
class OutboxRelayLifecycle implements OnModuleInit {
  constructor(
    private readonly connection: RocketMQConnection,
    private readonly options: RocketMQOutboxModuleOptions,
    readonly destinations: Destinations,
  ) {
    expectRelay(connection, options.relay);
  }

  onModuleInit(): void {
    const { connection, destinations } = this;
    const { store } = this.options;
    const relay = parseSwitch(this.options.relay) && this.options.relay;
    addRelay(connection, destinations, store, relay);
  }
}

const { ConfigurableModuleClass } = new ConfigurableModuleBuilder<RocketMQOutboxModuleOptions>({ optionsInjectionToken: OPTIONS })
  .setClassMethodName('forRoot')
  .setExtras<RocketMQOutboxModuleExtras>({}, (definition, { connection = DEFAULT_CONNECTION, isGlobal = true }) => ({
    ...definition,
    global: parseSwitch(isGlobal),
    providers: [
      ...(definition.providers ?? []),
      {
        provide: RocketMQOutbox,
        inject: [connectionToken(connection), OPTIONS, OutboxRelayLifecycle],
        useFactory: (to: RocketMQConnection, { store }: RocketMQOutboxModuleOptions, { destinations }: OutboxRelayLifecycle) =>
          new RocketMQOutbox(to, store, undefined, { destinations }),
      },
      {
        provide: OutboxRelayLifecycle,
        inject: [connectionToken(connection), OPTIONS, { token: EMBEDDED_TOKEN, optional: true }],
        useFactory: (to: RocketMQConnection, options: RocketMQOutboxModuleOptions, embedded?: EmbeddedCluster) =>
          new OutboxRelayLifecycle(to, options, new Destinations(to, options.relay, embedded)),
      },
    ],
    exports: [...(definition.exports ?? []), RocketMQOutbox],
  }))
  .build();

/** Provides RocketMQOutbox on a store of your own, and runs its relay. For PostgreSQL and MySQL, use RocketMQDatabaseModule instead. */
@Module({})
export class RocketMQOutboxModule extends ConfigurableModuleClass {}
