import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { CAUSE_ID } from '../listener/cause.js';
import type { RocketMQContext } from '../listener/rocketmq.context.js';
import { hasRepeatableId } from '../listener/message-ids.js';
import { writeEntry } from '../telemetry/log-entry.js';

const SKIPPED =
  'a message was skipped, because it has already been handled. To handle messages again, raise the revision option of @Idempotent';
const OTHER_PROPERTIES =
  'a message was skipped as a duplicate of an earlier one with the same id, although their properties differ. If they are different messages, set the key option of @Idempotent';
const OTHER_CONTENT =
  'a message was skipped as a repeat of an earlier one, although their content differs. Its sender has handled the same cause again, ' +
  'so check that only timestamps or generated ids have changed';

/** Counts and logs a message that an idempotent listener has skipped. */
export function reportDuplicate(
  { observers, repeatedLog, options }: RocketMQConnection,
  delivery: RocketMQContext,
  key: string,
  differs: boolean,
): void {
  observers.duplicateSkipped({ context: delivery, differs });
  const { topic, messageId, properties } = delivery.getMessage();
  const [context, fields] = [delivery.getListener(), { key, topic, messageId }];
  if (!differs) repeatedLog.write({ context, level: 'log', kind: SKIPPED, text: SKIPPED, fields });
  else if (hasRepeatableId(messageId, properties))
    // These entries have no limit, because any of them may be the one whose difference matters.
    writeEntry(
      { context, level: 'warn', text: OTHER_CONTENT, fields: { ...fields, causeId: properties.get(CAUSE_ID) } },
      options.logFormat,
    );
  else repeatedLog.write({ context, level: 'warn', kind: OTHER_PROPERTIES, text: OTHER_PROPERTIES, fields });
}
