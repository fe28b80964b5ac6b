// What the benchmarks with a database share.
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import * as nest from 'nest-rocketmq';

export function application(connection, database, providers = []) {
  const imports = [nest.RocketMQModule.forRoot(connection), nest.RocketMQDatabaseModule.forRoot(database)];
  return NestFactory.createApplicationContext({ module: class App {}, imports, providers }, { logger: ['error'] });
}

/** Measures all sides in each round, in changing order. The first round warms up. */
export async function sideBySide(rounds, sides, measure) {
  const pairs = Array.from({ length: rounds + 1 }, () => ({}));
  for (const [round, pair] of pairs.entries())
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) pair[side] = await measure(side, round);
  return pairs.slice(1);
}
