import { Injectable, Module } from '@nestjs/common';
import {
  OrderlyListener,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
} from 'nest-rocketmq';

interface OrderPaid {
  readonly orderId: string;
}

// @RocketMQMessageListener(topic = "order-paid", consumerGroup = "invoices",
// selectorExpression = "A || B", consumeThreadNumber = 8)
@Injectable()
export class InvoiceListener {
  readonly invoiced: string[] = [];

  @RocketMQListener({
    topic: 'order-paid',
    group: 'invoices',
    selector: { tag: 'A || B' },
    concurrency: 8,
  })
  onMessage({ orderId }: OrderPaid) {
    this.invoiced.push(orderId);
  }

  // consumeMode = ConsumeMode.ORDERLY, suspendCurrentQueueTimeMillis = 2000
  @OrderlyListener({
    topic: 'order-steps',
    group: 'steps',
    consumer: { suspendCurrentQueueTimeMs: 2000 },
  })
  onStep({ orderId }: OrderPaid) {
    this.invoiced.push(orderId);
  }
}

@Injectable()
export class Orders {
  constructor(private readonly template: RocketMQTemplate) {}

  async pay(orderId: string) {
    const payload = { orderId };
    // rocketMQTemplate.syncSend("order-paid:A", payload)
    await this.template.send('order-paid:A', payload);
    // rocketMQTemplate.asyncSendOrderly("order-steps", payload, orderId,
    // callback)
    await this.template.send('order-steps', payload, { shardingKey: orderId });
    // rocketMQTemplate.syncSendDelayTimeSeconds("order-paid:B", payload, 30)
    await this.template.send('order-paid:B', payload, { delayMs: 30_000 });
  }
}

// rocketmq.name-server, rocketmq.producer.group,
// rocketmq.producer.send-message-timeout, rocketmq.pull-consumer.group
@Module({
  imports: [
    RocketMQModule.forRootAsync({
      useFactory: () => ({
        namesrvAddr: process.env.NAMESRV_ADDR ?? '127.0.0.1:9876',
        waitForBrokerMs: 60_000,
        producer: { group: 'orders', sendMsgTimeoutMs: 3000 },
        pull: { group: 'orders-pull' },
      }),
    }),
  ],
  providers: [InvoiceListener, Orders],
})
export class AppModule {}
