// The application of backlog.mjs: drains a backlog with default settings, and prints its peak memory in MiB.
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { RocketMQListenerRegistry, RocketMQModule } from 'nest-rocketmq';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const { namesrvAddr, count, handlerMs, groups = 1, ...options } = JSON.parse(process.argv[2]);
const app = await NestFactory.createApplicationContext(RocketMQModule.forRoot({ namesrvAddr }), { logger: ['error'] });
let left = count * groups;

async function handler(payload) {
  await sleep(handlerMs);
  if (payload.text.length > 0 && --left === 0) {
    // Not `maxRSS`, which a process inherits from its parent.
    console.log(/VmHWM:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1] / 1024);
    void app.close();
  }
}

for (let at = 0; at < groups; at++) {
  const group = `backlog-${process.pid}-${at}`;
  await app.get(RocketMQListenerRegistry).register({ id: group, group, consumeFrom: 'first', handler, ...options });
}
