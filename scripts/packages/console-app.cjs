// A CommonJS application that mounts the console and prints its address.
require('reflect-metadata');
const { NestFactory } = require('@nestjs/core');
const { LoopbackGuard, RocketMQConsoleModule } = require('rocketmq-console/nest');

const mounted = RocketMQConsoleModule.forRoot({ guard: LoopbackGuard, connection: { namesrvAddr: process.env.NAMESRV_ADDR } });
NestFactory.create(mounted, { logger: ['error'] }).then(async (app) => {
  await app.listen(0, '127.0.0.1');
  console.log(`${await app.getUrl()}/rocketmq/`);
});
