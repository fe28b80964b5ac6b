import { JoinRefusedError } from '../../common/errors.js';
import type { OutboxMessage } from '../outbox/outbox-store.js';
import { sequenceAssigner } from '../unit-of-work/unit-of-work.js';

const BUFFER_MIB = 128;
/** An allowance for the attributes of a message. */
const MESSAGE_BYTES = 512;
const FULL =
  `the messages of one transaction exceed ${BUFFER_MIB} MiB, and would all have to wait in memory until its commit. ` +
  'Split the work into several transactions, or send in database.outside() if a rollback need not withdraw the messages';

/** Keeps the messages of one transaction in memory until its commit. */
export class SendBuffer<Owner> {
  readonly calls: { readonly owner: Owner; readonly messages: readonly OutboxMessage[]; readonly sequence: number }[] = [];
  private readonly sequenceOf = sequenceAssigner();
  private bytes = 0;

  /** @throws JoinRefusedError */
  add(owner: Owner, messages: readonly OutboxMessage[], sequence?: number): void {
    const bytes = messages.reduce((sum, { body }) => sum + body.length + MESSAGE_BYTES, this.bytes);
    if (bytes > BUFFER_MIB * 1024 * 1024) throw new JoinRefusedError(FULL);
    this.bytes = bytes;
    this.calls.push({ owner, messages, sequence: this.sequenceOf(sequence) });
  }

  /** Returns the messages in the order of their calls. */
  messages(isKept: (owner: Owner) => boolean = () => true): OutboxMessage[] {
    return this.calls.sort((a, b) => a.sequence - b.sequence).flatMap(({ owner, messages }) => (isKept(owner) ? messages : []));
  }
}
