// A service that is run on release 0.11.0 without the option `defaults`, so that its group shares queues. Argument: name servers.
// It reports each request, and answers those with an id below 8 only after it has received a message from its parent.
import 'reflect-metadata';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { MessagePattern } from '@nestjs/microservices';
import { once } from 'node:events';
import { RocketMQModule, RocketMQServer } from '../../../src/index.js';

const slowWork = once(process, 'message');

@Controller()
class Users {
  @MessagePattern('upgraded')
  create(id: number) {
    process.send?.(id);
    return id < 8 ? slowWork.then(() => id) : id;
  }
}

@Module({ imports: [RocketMQModule.forRoot({ namesrvAddr: process.argv[2], defaultGroup: 'upgraded' })], controllers: [Users] })
class App {}

async function main(): Promise<void> {
  const app = await NestFactory.create(App, { logger: ['error'] });
  app.connectMicroservice({ strategy: app.get(RocketMQServer) });
  await app.startAllMicroservices();
  await app.init();
  process.send?.('ready');
}

// eslint-disable-next-line no-restricted-properties -- this program must not outlive its test
process.on('disconnect', () => process.exit());
void main();
