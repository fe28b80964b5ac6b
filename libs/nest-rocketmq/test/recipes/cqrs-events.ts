// src/cqrs-events.ts
import { Injectable, Module } from '@nestjs/common';
import {
  CommandBus,
  CqrsModule,
  EventBus,
  type IEventPublisher,
} from '@nestjs/cqrs';
import { Payload } from '@nestjs/microservices';
import {
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
} from 'nest-rocketmq';

export class OrderPlaced {
  constructor(readonly orderId: string) {}
}

export class OrderPaid {
  constructor(readonly orderId: string) {}
}

export class ShipOrder {
  constructor(readonly orderId: string) {}
}

export type OrderEvent = OrderPlaced | OrderPaid;

// The events that travel over RocketMQ, by their tags. Tags outlast the
// renaming of a class.
export const eventClasses = new Map([
  ['placed', OrderPlaced],
  ['paid', OrderPaid],
]);

@Injectable()
class Publisher implements IEventPublisher {
  constructor(
    private readonly events: EventBus,
    private readonly template: RocketMQTemplate,
  ) {
    events.publisher = this;
  }

  async publish(event: object) {
    const [tag] =
      [...eventClasses].find(([, type]) => event.constructor === type) ?? [];
    // Other events stay in this process.
    if (tag === undefined) this.events.subject$.next(event);
    else
      await this.template.send('order-events', event, {
        tag,
        shardingKey: (event as OrderEvent).orderId,
      });
  }

  async publishAll(events: object[]) {
    // A copy, because an aggregate empties the array as soon as it has
    // committed.
    for (const event of [...events]) await this.publish(event);
  }
}

@Injectable()
class Shipping {
  constructor(private readonly commands: CommandBus) {}

  // If the command fails, the event is redelivered.
  @RocketMQListener({
    topic: 'order-events',
    selector: { tag: 'paid' },
    group: 'shipping',
  })
  async onPaid(@Payload() { orderId }: OrderPaid) {
    await this.commands.execute(new ShipOrder(orderId));
  }
}

@Module({
  imports: [
    CqrsModule.forRoot(),
    RocketMQModule.forRootAsync({
      useFactory: () => ({
        namesrvAddr: process.env.NAMESRV_ADDR ?? '127.0.0.1:9876',
        ensureTopics: 'create',
        waitForBrokerMs: 60_000,
      }),
    }),
  ],
  providers: [Publisher, Shipping],
})
export class OrderEventsModule {}
