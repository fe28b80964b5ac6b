import { isOperationFailed, messageOf } from '../../base/index.js';
import type { Logger } from '../../runtime/index.js';
import type { OwedMessage } from '../ports.js';

/** The first file of the commit log. */
interface FirstFile {
  readonly path: string;
  readonly physicalEnd: number;
}

/** The owed messages of one kind and topic in a file. */
interface Loss extends Pick<OwedMessage, 'kind' | 'topic'> {
  count: number;
  readonly messageIds: string[];
}

const LOGGED_IDS_MAX = 100;

const heldUntil: Record<OwedMessage['kind'], string> = {
  'timer message': 'the message is due, or is rewritten after timerRollWindowSlot ticks',
  recall: 'the recalled message is due, or the recall is rewritten after timerRollWindowSlot ticks',
  'message with a delay level': "the message's delay in messageDelayLevel has passed",
  'open transaction': 'the transaction is committed or rolled back, or a transaction check rewrites its half message',
  'message in flight': 'the message is acknowledged, or its invisible time expires',
  'dead letter': 'the dead letter is resent or dismissed, or the master has copied all pending ones of its group, which needs free space',
  'abandoned transaction': 'the checks of the transaction are resumed, or the master has copied it, which needs free space',
};

/** Decides whether a file of the commit log has to stay for a message that the broker owes, and logs what stays and what is lost. */
export class OwedGuard {
  private loggedPath: string | undefined;

  constructor(
    private readonly owedBefore: (physicalEnd: number) => AsyncIterable<OwedMessage>,
    private readonly logger: Logger,
  ) {}

  /** Warns once for each file that stays. @throws OperationFailed */
  async holds({ path, physicalEnd }: FirstFile): Promise<boolean> {
    for await (const message of this.owedBefore(physicalEnd)) {
      const fields = { file: path, ...message, until: heldUntil[message.kind] };
      if (this.loggedPath !== path)
        this.logger.log(
          'warn',
          'an expired commit log file and all later files are being retained because the file contains a message that is still awaiting delivery',
          fields,
        );
      this.loggedPath = path;
      return true;
    }
    return false;
  }

  /** Whether the log before this offset has a message that retention can neither copy forward nor give up. @throws OperationFailed */
  async awaitsDelivery(physicalEnd: number): Promise<boolean> {
    try {
      for await (const { kind } of this.owedBefore(physicalEnd))
        if (kind !== 'dead letter' && kind !== 'abandoned transaction') return true;
    } catch (error) {
      // An unreadable later file must not keep the disk full. Each file is examined again before it is deleted.
      if (!isOperationFailed(error) || error.reason !== 'io') throw error;
    }
    return false;
  }

  /** Call it before a file is deleted regardless of its owed messages. */
  async logLosses({ path, physicalEnd }: FirstFile): Promise<void> {
    const losses = new Map<string, Loss>();
    try {
      for await (const { kind, topic, messageId } of this.owedBefore(physicalEnd)) {
        const key = `${kind} ${topic}`;
        const loss = losses.get(key) ?? { kind, topic, count: 0, messageIds: [] };
        losses.set(key, loss);
        loss.count += 1;
        if (loss.count <= LOGGED_IDS_MAX) loss.messageIds.push(messageId);
      }
    } catch (error) {
      if (!isOperationFailed(error) || error.reason !== 'io') throw error;
      // An unreadable file must not keep the disk full.
      this.logger.log('error', 'failed to read a file that is being deleted; more undelivered messages may be lost', {
        file: path,
        error: messageOf(error),
      });
    }
    for (const loss of losses.values())
      this.logger.log('error', 'undelivered messages were lost because the disk is full and cleanFileForciblyEnable is set', {
        file: path,
        ...loss,
      });
  }
}
