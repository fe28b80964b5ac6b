import { PREFIX_SIZE } from '../wire/codec.js';

interface MessageListener {
  /** Called before memory is allocated for a message. @throws to refuse it */
  announced(size: number, isCompressed: boolean): void;
  /** @returns whether more messages are wanted */
  received(message: Buffer): boolean;
}

/** Cuts the messages out of the bytes of a call. They are copies, because a chunk keeps a whole read of the socket in memory. */
export class MessageSplitter {
  private part = Buffer.allocUnsafe(PREFIX_SIZE);
  private filled = 0;
  private isPrefix = true;

  constructor(private readonly listener: MessageListener) {}

  /** @throws Refusal, after which the splitter is unusable */
  push(chunk: Buffer): void {
    for (let at = 0; ;) {
      const { part } = this;
      const size = chunk.copy(part, this.filled, at);
      at += size;
      this.filled += size;
      if (this.filled < part.length) return;
      this.filled = 0;
      this.isPrefix = !this.isPrefix;
      this.part = Buffer.allocUnsafe(this.isPrefix ? PREFIX_SIZE : this.sizeIn(part));
      if (this.isPrefix && !this.listener.received(part)) return;
    }
  }

  private sizeIn(prefix: Buffer): number {
    const size = prefix.readUInt32BE(1);
    this.listener.announced(size, prefix[0] !== 0);
    return size;
  }
}
