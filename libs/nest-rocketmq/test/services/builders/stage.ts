import { RocketMQTimers } from '../../../src/index.js';
import type { Library } from '../database/libraries.js';
import { select, type ServiceOptions } from '../database/service.js';
import type { World } from '../database/world.js';

export const refusal = new Error('refused');

/** A service whose `effect` sends a message, adds a hook and sets a timer under one name. */
export async function stageOn(world: World, library: Library = world.library, options: ServiceOptions = {}) {
  await world.execute('DELETE FROM writes');
  const service = await world.start(options, library);
  const { database, template, outbox, warnings } = service;
  const timers = service.app.get(RocketMQTimers);
  const hooks: string[] = [];
  const send = (name: string) => template.send(world.topic, name);
  const setTimer = (name: string, transaction?: unknown) => timers.set(name, world.nextTopic, name, { delayMs: 3_600_000, transaction });
  const effect = async (name: string) => {
    await setTimer(name);
    await send(name);
    await database.afterCommit(() => hooks.push(name));
  };
  const results = async () => {
    await service.outboxSent();
    return {
      written: (await select<{ id: string }>(world.library, 'SELECT id FROM writes ORDER BY id')).map(({ id }) => id),
      sent: (await world.published<string>()).sort(),
      hooks: hooks.toSorted(),
      timers: (await timers.list()).timers.map(({ name }) => name),
      stored: await world.count('rocketmq_outbox'),
      warnings,
    };
  };
  return { service, database, outbox, timers, send, setTimer, effect, results };
}

/** The results if exactly these names have taken effect. */
export const only = (...names: string[]) => ({ written: names, sent: names, hooks: names, timers: names, stored: 0, warnings: [] });
