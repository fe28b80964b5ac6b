import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import { RocketMQConnection, type DeliveryReport } from 'nest-rocketmq';
import { ReplaySubject, type Observable } from 'rxjs';
import { RefundTransactionListener } from '../src/refunds/refund.transaction-listener.js';
import type { DeliveryEvent } from './delivery-event.js';
import { UnreliableRefunds } from './unreliable-refunds.js';

const REPLAYED_EVENTS = 100;

/** Observes the listeners of this process through the hook that metrics use, so the listeners contain no code for the page. */
@Injectable()
export class DeliveryFeed implements OnModuleDestroy {
  private readonly subject = new ReplaySubject<DeliveryEvent>(REPLAYED_EVENTS);
  /** The latest events, then each new one. */
  readonly events: Observable<DeliveryEvent> = this.subject.asObservable();

  constructor(connection: RocketMQConnection, @Inject(RefundTransactionListener) refunds: UnreliableRefunds) {
    refunds.events.subscribe(this.subject);
    connection.observers.add({ ended: (report) => this.publish(report) });
  }

  onModuleDestroy(): void {
    this.subject.complete();
  }

  private publish({ context, end, fate, error }: DeliveryReport): void {
    this.subject.next({
      timeMs: Date.now(),
      orderId: context.getKeys()[0] ?? '',
      group: context.getGroup(),
      listener: context.getListener(),
      attempt: context.getAttempt(),
      // `@Idempotent` reports a duplicate as `Ack`, which no listener of this service returns.
      result: end === 'returned Ack' ? 'duplicate' : fate,
      error: error?.message,
    });
  }
}
