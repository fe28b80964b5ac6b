import type { PopTable } from '../offsets/pop-table.js';
import type { MessageHolder } from './owed-scan.js';

/**
 * The popped messages that a consumer has, or that wait for their retry. One that is due in place waits only for a consumer, like a message
 * that was never popped, so a group that has gone does not hold up retention.
 */
export function leasedMessages(rows: PopTable): MessageHolder {
  return {
    async *owed(scan) {
      for (const row of [...rows.all()]) {
        const { topic, queueId } = row.position;
        for (const { queueOffset, untilMs, staysInPlace } of row.leases()) {
          if (untilMs === 0 && staysInPlace) continue;
          const [message] = (await scan.read({ topic, queueId, queueOffset, maxMessages: 1 })).messages;
          if (message === undefined) continue;
          if (message.physicalOffset >= scan.physicalEnd) break;
          yield message;
        }
      }
    },
  };
}
