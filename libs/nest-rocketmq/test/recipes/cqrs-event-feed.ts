// src/cqrs-event-feed.ts
import { Injectable } from '@nestjs/common';
import { EventBus } from '@nestjs/cqrs';
import { Ctx, Payload } from '@nestjs/microservices';
import { OrderlyListener, RocketMQContext } from 'nest-rocketmq';
import { eventClasses, type OrderEvent } from './cqrs-events.js';

@Injectable()
export class EventFeed {
  constructor(private readonly events: EventBus) {}

  // Handlers and sagas recognise an event by its class. Each service needs its
  // own group.
  @OrderlyListener({ topic: 'order-events', group: 'shop-events' })
  receive(@Payload() fields: OrderEvent, @Ctx() context: RocketMQContext) {
    const EventClass = eventClasses.get(context.getTag() ?? '');
    if (EventClass !== undefined)
      this.events.subject$.next(
        Object.setPrototypeOf(fields, EventClass.prototype) as OrderEvent,
      );
  }
}
