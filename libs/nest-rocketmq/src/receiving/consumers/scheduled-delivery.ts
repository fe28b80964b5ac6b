import type { ConsumeResult, ReceivedMessage } from 'rocketmq-core/client';
import type { Messages } from '../../listener/fault-injector.js';
import type { EndpointCall } from '../../listener/listener-endpoint.js';
import type { ListenerSettings } from '../../listener/listener-options.js';
import type { RunningSchedule } from '../../listener/running-schedule.js';
import { causeText } from '../../supervision/driver-errors.js';

interface ScheduledCall {
  readonly settings: ListenerSettings;
  readonly schedule: RunningSchedule | undefined;
  readonly call: EndpointCall;
  readonly handle: (messages: Messages) => Promise<readonly ConsumeResult[]>;
}

/** An outage of the database pauses the listener, so that it uses no attempts. */
function undecided(messages: Messages, { settings, call }: ScheduledCall, error: unknown): ConsumeResult[] {
  const cause = `${settings.name} cannot read its schedule: ${causeText(error)}`;
  return messages.map((message) => {
    call.reportOutage?.(message, { cause, timeoutMs: Infinity, isBeforeWork: true });
    return { retry: true, reason: cause };
  });
}

/** Gives a listener with a schedule those of the messages that are meant for it, and consumes the others. */
export async function deliverScheduled(messages: Messages, parts: ScheduledCall): Promise<readonly ConsumeResult[]> {
  const { settings, schedule, handle } = parts;
  const admitted: ReceivedMessage[] = [];
  try {
    for (const message of messages) if (schedule === undefined || (await schedule.admits(message))) admitted.push(message);
  } catch (error) {
    return undecided(messages, parts, error);
  }
  const [first, ...others] = admitted;
  if (first === undefined) return messages.map(() => undefined);
  const results = await handle([first, ...others]);
  if (settings.scheduleName === undefined) return messages.map((message) => results[admitted.indexOf(message)]);
  const [result] = results;
  await schedule?.endCall(first, result ? (result.reason ?? 'returned Retry') : undefined);
  // The next tick does the work of a rejected one.
  return [result && 'deadLetter' in result ? undefined : result];
}
