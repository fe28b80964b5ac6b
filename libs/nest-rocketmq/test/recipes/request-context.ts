import { Body, Controller, Injectable, Module, Post } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import {
  Messages,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
  type Observer,
  type SendInterceptor,
} from 'nest-rocketmq';
import { CLS_ID, ClsModule, ClsService } from 'nestjs-cls';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { ReceivedMessage } from 'nest-rocketmq/core/client';

// Copies the context into each message. Properties of the message itself take
// precedence.
function sendContext(cls: ClsService): SendInterceptor {
  return ({ messages }, next) => {
    if (!cls.isActive()) return next(messages);
    const tenant = cls.get<string | undefined>('tenant');
    const requestId = cls.get<string | undefined>(CLS_ID);
    const context = {
      ...(tenant && { tenant }),
      ...(requestId && { requestId }),
    };
    return next(
      messages.map((message) => ({
        ...message,
        properties: { ...context, ...message.properties },
      })),
    );
  };
}

function receiveContext(
  cls: ClsService,
  { properties, messageId }: ReceivedMessage,
) {
  cls.set('tenant', properties.get('tenant'));
  cls.set(CLS_ID, properties.get('requestId') ?? messageId);
}

// Opens a context around each listener call, with its guards, pipes and
// interceptors.
function listenerContext(cls: ClsService): Observer {
  return {
    around: (context, run) =>
      cls.run(() => {
        if (context.getMessages().length === 1)
          receiveContext(cls, context.getMessage());
        return run();
      }),
  };
}

@Controller('orders')
class OrdersController {
  constructor(private readonly template: RocketMQTemplate) {}

  @Post()
  async place(@Body() order: { id: string }) {
    await this.template.send('orders', order);
  }
}

@Injectable()
class Billing {
  constructor(
    private readonly cls: ClsService,
    private readonly template: RocketMQTemplate,
  ) {}

  @RocketMQListener({ topic: 'orders', group: 'billing' })
  async bill(@Payload() order: { id: string }) {
    // This message carries the same context on.
    await this.template.send('invoices', {
      orderId: order.id,
      account: this.cls.get<string>('tenant'),
    });
  }

  // A batch can mix tenants, so its listener opens a context for each message.
  @RocketMQListener({
    topic: 'orders',
    group: 'archive',
    batch: { size: 50, waitMs: 200 },
  })
  async archive(
    @Payload() orders: { id: string }[],
    @Messages() messages: ReceivedMessage[],
  ) {
    for (const [index, message] of messages.entries())
      await this.cls.run(() => {
        receiveContext(this.cls, message);
        return this.template.send('archived', orders[index]);
      });
  }
}

@Module({
  imports: [
    ClsModule.forRoot({
      global: true,
      // A context for each HTTP request. In production, take the tenant from
      // the authenticated user.
      middleware: {
        mount: true,
        setup(cls, { headers }: IncomingMessage) {
          cls.set('tenant', headers['x-tenant']);
          cls.set(CLS_ID, headers['x-request-id'] ?? randomUUID());
        },
      },
    }),
    RocketMQModule.forRootAsync({
      inject: [ClsService],
      useFactory: (cls: ClsService) => ({
        namesrvAddr: process.env.NAMESRV_ADDR ?? '127.0.0.1:9876',
        waitForBrokerMs: 60_000,
        sendInterceptors: [sendContext(cls)],
        observers: [listenerContext(cls)],
      }),
    }),
  ],
  controllers: [OrdersController],
  providers: [Billing],
})
export class TenantModule {}
