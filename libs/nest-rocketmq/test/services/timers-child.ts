// Changes timers at random, and fires them, until its parent disconnects. It sends `null` to its parent after each change, and the text of each error.
import 'reflect-metadata';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createHash } from 'node:crypto';
import type { DatabaseBackend } from '../../src/database/backend/database-backend.js';
import type { TimerRow } from '../../src/database/timers/timer-store.js';
import { RocketMQDatabase, RocketMQDatabaseModule, RocketMQListener, RocketMQModule, RocketMQTimers } from '../../src/index.js';
import { BACKEND_TOKEN } from '../../src/rocketmq.tokens.js';
import { openDatabase, type DatabaseKind } from './timers/database.js';

export interface ChildOptions {
  readonly kind: DatabaseKind;
  readonly url: string;
  readonly namesrvAddr: string;
  /** Seeds the changes, and begins their payloads. */
  readonly id: string;
  readonly skewMs: number;
  readonly everyMs: number;
  /** Plants a fault: the row of a schedule records the clock of its last writer, even if that is behind. */
  readonly trustsClock: boolean;
}

export interface Change {
  readonly name: string;
  readonly action: 'set' | 'keep' | 'cancel';
  readonly payload: string;
  readonly isDistant: boolean;
  readonly result: boolean;
  /** Taken while the name is locked, on the monotonic clock that all processes of a machine share. */
  readonly order: number;
}

const NAMES = 12;
const rollback = new Error('rolled back on purpose');
const { kind, url, namesrvAddr, id, skewMs, everyMs, trustsClock } = JSON.parse(process.argv[2] ?? '') as ChildOptions;

@Injectable()
class Ticks {
  @RocketMQListener({ topic: 'ticks', group: 'ticks', loadBalancing: 'message', schedule: { everyMs } })
  tick() {
    return undefined;
  }
}

function plant({ timers: { store } }: DatabaseBackend): void {
  const withOwnTime = (row: TimerRow) => ({ ...row, content: row.content.replace(/"firedUntil":\d+/g, `"firedUntil":${Date.now()}`) });
  const transact = store.transact.bind(store);
  store.transact = (work) => transact((rows) => work({ ...rows, put: (all) => rows.put(all.map(withOwnTime)) }));
}

async function main(): Promise<void> {
  const realNow = Date.now.bind(Date);
  Date.now = () => realNow() + skewMs;
  const own = await openDatabase(kind, url);
  const imports = [
    RocketMQModule.forRoot({ namesrvAddr }),
    RocketMQDatabaseModule.forRoot({ adapter: own.adapter, keepSentMs: 3_600_000 }),
  ];
  @Module({ imports, providers: [Ticks] })
  class AppModule {}
  const logger = {
    log: () => undefined,
    warn: () => undefined,
    error: (text: unknown) => process.send?.(JSON.stringify(text), () => undefined),
  };
  const app = await NestFactory.createApplicationContext(AppModule, { logger, abortOnError: false });
  if (trustsClock) plant(app.get(BACKEND_TOKEN));
  const [timers, database] = [app.get(RocketMQTimers), app.get(RocketMQDatabase)];
  for (let count = 0; process.connected; count += 1) {
    const payload = `${id}-${count}`;
    const [nameDraw = 0, actionDraw = 0, delayDraw = 0, fateDraw = 0] = createHash('sha256').update(payload).digest();
    const [name, action, isDistant] = [`order:${nameDraw % NAMES}`, (['set', 'keep', 'cancel'] as const)[actionDraw % 3], delayDraw < 32];
    const change = async () => {
      // Most timers are due at about the time at which the next change finds them.
      const options = { delayMs: isDistant ? 3_600_000 : delayDraw - 32, keepExisting: action === 'keep' };
      const result = await (action === 'cancel' ? timers.cancel(name) : timers.set(name, 'due', payload, options));
      await own.note(JSON.stringify({ name, action, payload, isDistant, result, order: Number(process.hrtime.bigint() / 1000n) }));
      if (fateDraw < 40) throw rollback;
    };
    // InnoDB may choose a transaction as the victim of a deadlock, which the journal shows like any other rollback.
    await database
      .transaction(change)
      .catch((error: Error) => error === rollback || /deadlock/i.test(error.message) || logger.error(error.message));
    process.send?.(null, () => undefined);
  }
  await app.close();
  await own.close();
}

void main();
