import type { DiscoveryService, Reflector } from '@nestjs/core';
import {
  TRANSACTION_METADATA,
  type NamedTransactionListener,
  type RocketMQTransactionListener,
  type TransactionListenerOptions,
} from './transaction-listener.js';
import { ListenerConfigurationError } from '../../common/errors.js';
import { connectionOf, resolveSetting, type SettingSource } from '../../listener/setting.js';
import { isTopicRef } from '../../topics/topic-ref.js';

type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];

/** Finds the classes with `@TransactionListener`. */
export class TransactionListenerExplorer {
  constructor(
    private readonly discovery: DiscoveryService,
    private readonly reflector: Reflector,
    private readonly source: SettingSource,
  ) {}

  /** @throws ListenerConfigurationError for a request-scoped or transient class */
  listenersOf(connection: string): NamedTransactionListener[] {
    return this.discovery.getProviders().flatMap((wrapper) => {
      const options = this.optionsOf(wrapper);
      if (options === undefined || connectionOf(options, this.source) !== connection) return [];
      return [this.named(wrapper, options)];
    });
  }

  private optionsOf({ metatype, inject }: Wrapper): TransactionListenerOptions | undefined {
    if (typeof metatype !== 'function' || inject) return undefined;
    return this.reflector.get<TransactionListenerOptions | undefined>(TRANSACTION_METADATA, metatype);
  }

  private named(wrapper: Wrapper, options: TransactionListenerOptions): NamedTransactionListener {
    const className = String(wrapper.name);
    if (wrapper.isTransient)
      throw new ListenerConfigurationError(
        `${className} is a transient transaction listener, so there is no instance to handle the broker's transaction checks: make it a singleton`,
      );
    if (!wrapper.isDependencyTreeStatic())
      throw new ListenerConfigurationError(
        `${className} is a request-scoped transaction listener, but the broker's transaction checks run outside any request: make it a singleton`,
      );
    const instance = wrapper.instance as RocketMQTransactionListener;
    const topic = isTopicRef(options.topic) ? options.topic : undefined;
    return {
      name: options.name ?? className,
      className,
      topic: isTopicRef(options.topic) ? options.topic.topic : this.text(options.topic),
      tag: this.text(options.tag) ?? topic?.tag,
      codec: options.codec ?? topic?.codec,
      instance,
    };
  }

  private text(setting: TransactionListenerOptions['tag']): string | undefined {
    return resolveSetting(setting, this.source);
  }
}
