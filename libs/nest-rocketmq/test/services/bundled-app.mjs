// The application that bundles.release.spec.ts bundles. Arguments: the address of a name server, and a type of compression.
import 'reflect-metadata';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RocketMQListener, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import { EventEmitter, once } from 'node:events';

const [namesrvAddr, compressType] = process.argv.slice(2);
const events = new EventEmitter();

class Billing {
  bill(text) {
    events.emit('received', text);
  }
}
const listener = RocketMQListener({ topic: compressType, group: compressType, consumeFrom: 'first' });
const method = Object.getOwnPropertyDescriptor(Billing.prototype, 'bill');
Object.defineProperty(Billing.prototype, 'bill', Reflect.decorate([listener], Billing.prototype, 'bill', method));

class AppModule {}
const rocketmq = RocketMQModule.forRoot({ namesrvAddr, producer: { compressType } });
Module({ imports: [rocketmq], providers: [Billing] })(AppModule);

async function main() {
  const app = await NestFactory.createApplicationContext(AppModule, { logger: ['warn', 'error'] });
  const [[text]] = await Promise.all([once(events, 'received'), app.get(RocketMQTemplate).send(compressType, 'x'.repeat(20_000))]);
  process.stdout.write(`received ${text.length} characters`);
  await app.close();
}
void main();
