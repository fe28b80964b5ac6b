import { SCHEDULED_PREFIX } from 'rocketmq-core/internal/protocol';
import { ListenerConfigurationError } from '../../common/errors.js';
import { sha256 } from '../../common/sha256.js';
import type { RocketMQListenerOptions, Schedule } from '../../listener/listener-options.js';
import type { SettingSource } from '../../listener/setting.js';
import { jsonCodec } from '../../topics/codec.js';
import { declareListener } from './listener.decorators.js';

/** The options of `@Scheduled`, which mean the same as for a listener. */
export type ScheduledOptions = Pick<
  RocketMQListenerOptions,
  'autoStart' | 'connection' | 'globalEnhancers' | 'handlerTimeoutMs' | 'id' | 'retry'
>;

/** With a namespace, the name of the group's retry topic must still be valid. */
const NAME_LENGTH_MAX = 60;
const HASH_LENGTH = 8;
/** The largest limit that a consumer accepts. In milliseconds, it is almost 25 days. */
const UNLIMITED = 0x7fffffff;

/** The names of @nestjs/schedule may have characters that a topic cannot have. */
function topicOf(name: string): string {
  const plain = name.replace(/[^\w-]+/g, '-').slice(0, NAME_LENGTH_MAX);
  return SCHEDULED_PREFIX + (plain === name ? name : `${plain}-${sha256('hex', name).slice(0, HASH_LENGTH)}`);
}

/**
 * Calls a method at the times of a schedule, once across all processes. It replaces `@Cron` and `@Interval`, and needs RocketMQDatabaseModule.
 *
 * The method receives a ScheduleTick. It runs without a transaction and without a time limit, and its calls never overlap. The ticks that wait
 * meanwhile, or that were missed, become one. A call that fails is retried until the next tick.
 * @param name identifies the schedule in all applications that share a cluster and a namespace. Its topic and its group are `nest-scheduled-<name>`
 * @param schedule either `cron`, whose `timeZone` is UTC by default, or `everyMs`. A function may return undefined to turn the schedule off
 */
export function Scheduled(
  name: string,
  schedule: Schedule | ((source: SettingSource) => Schedule | undefined),
  options: ScheduledOptions = {},
): MethodDecorator {
  if (typeof name !== 'string' || name.trim() === '' || !['object', 'function'].includes(typeof schedule))
    throw new ListenerConfigurationError("@Scheduled needs a name and a schedule, as in @Scheduled('reports', { cron: '0 2 * * *' })");
  const topic = topicOf(name);
  const limits = { maxReconsumeTimes: UNLIMITED, consumeTimeoutMs: UNLIMITED };
  return declareListener({ ...limits, ...options, topic, group: topic, codec: jsonCodec, schedule, scheduleName: name });
}
