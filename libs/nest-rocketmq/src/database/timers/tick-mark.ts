// The property that says to which schedule a tick belongs. It is a format, because a tick can wait during a deployment.
import type { ReceivedMessage } from 'rocketmq-core/client';
import { hasRepeatableId } from '../../listener/message-ids.js';

const MARK = 'NEST_SCHEDULE';
const HOPS = 'NEST_SCHEDULE_HOPS';

export interface TickMark {
  /** The `id` in the record of the schedule. */
  readonly id: string;
  /** Counts the ticks of the schedule, so that no decision about them depends on a clock. */
  readonly count: number;
  /** The `suffix` of the cluster in that record. */
  readonly suffix: string;
  /** The group of the listener whose process has stored the tick. */
  readonly group: string;
  /** How often other services have passed the tick on. */
  readonly hops: number;
}

export function propertiesOf({ id, count, suffix, group, hops }: TickMark): Record<string, string> {
  return { [MARK]: [id, count, suffix, group].join(' '), ...(hops > 0 && { [HOPS]: String(hops) }) };
}

/** @returns undefined for any other message, even if somebody has copied the properties of a tick into it */
export function markOf({ messageId, properties }: ReceivedMessage): TickMark | undefined {
  const text = properties.get(MARK);
  const hops = Number(properties.get(HOPS) ?? 0);
  if (text === undefined || !(hops > 0 || hasRepeatableId(messageId, properties))) return undefined;
  const [id = '', count, suffix = '', group = ''] = text.split(' ');
  return { id, count: Number(count), suffix, group, hops };
}
