// The frame of a ledger process: it places the transfers that its parent commands, and reports when it is idle.
/* eslint-disable no-restricted-properties -- a program, not a library: it ends its own process */
import { Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { setTimeout as pause } from 'node:timers/promises';
import {
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQModule,
  type RocketMQDatabaseOptions,
  type SendInterceptor,
} from '../../../src/index.js';
import type { Audited, Command } from './transfers.js';

const SENDERS = 20;

/** Rests for longer than an audit takes, to leave the processors to the transfers. An audit rejects only during the shutdown. */
async function auditForever(registry: RocketMQListenerRegistry): Promise<void> {
  for (;;)
    for (const group of ['clearing', 'crediting']) {
      const startedMs = Date.now();
      const report = await registry.audit(group, { since: new Date(0) }).catch(() => undefined);
      if (report === undefined) return;
      const { complete, missing } = report;
      process.send?.({ complete, missing: missing.map(({ messageId }) => messageId) } satisfies Audited);
      await pause(300 + 2 * (Date.now() - startedMs));
    }
}

export async function runBank(Bank: Type<{ debit(id: number): Promise<void> }>, database: RocketMQDatabaseOptions): Promise<void> {
  const [namesrvAddr, half] = process.argv.slice(3);
  const state = { next: Number(half), end: 0, senders: 0, diesInRelay: false };

  const dying: SendInterceptor = async ({ kind }, next) => {
    const result = await next();
    if (kind === 'send' && state.diesInRelay) process.kill(process.pid, 'SIGKILL');
    return result;
  };

  @Module({
    imports: [
      RocketMQModule.forRoot({ namesrvAddr, producer: { group: 'bank' }, sendInterceptors: [dying] }),
      RocketMQDatabaseModule.forRoot(database),
    ],
    providers: [Bank],
  })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: ['warn'] });

  /** Repeats a transfer until it is stored, as a client does. */
  const place = (id: number): Promise<void> =>
    app
      .get(Bank)
      .debit(id)
      .catch(() => pause(200).then(() => place(id)));

  async function sendAll(): Promise<void> {
    state.senders += 1;
    while (state.next < state.end) {
      const id = state.next;
      state.next += 2;
      await place(id);
    }
    state.senders -= 1;
  }

  process.on('message', (command: Command) => {
    if (command === 'die in the relay') {
      state.diesInRelay = true;
      return;
    }
    if (command === 'shut down') {
      // After this signal, the parent starts the next process.
      void app.close().finally(() => process.kill(process.pid, 'SIGKILL'));
      return;
    }
    state.next = Math.max(state.next, command.start + Number(half));
    state.end = command.end;
    for (let count = state.senders; count < SENDERS; count += 1) void sendAll();
  });
  process.on('disconnect', () => process.exit());
  process.send?.('ready');

  const registry = app.get(RocketMQListenerRegistry);
  void auditForever(registry);
  for (; ; await pause(300)) {
    const lags = await Promise.all([registry.lag('clearing'), registry.lag('crediting')]).catch(() => [NaN]);
    if (lags.every((lag) => lag === 0)) process.send?.('idle');
  }
}
