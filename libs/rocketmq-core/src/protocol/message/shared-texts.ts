import type { ReadBytes } from '../plain-bytes.js';
import { formatHost } from './host.js';
import { offsetIdPrefix } from './message-id.js';
import type { HostAddress } from './message.js';

/** Reads one field of the records in a buffer, and returns the previous value as long as the bytes are equal. */
class RepeatedText {
  private from = 0;
  private size = 0;
  private value: string | undefined;

  constructor(
    private readonly buffer: Buffer,
    private readonly decode: ReadBytes<string>,
  ) {}

  read(from: number, to: number): string {
    if (this.value !== undefined && this.isRepeated(from, to)) return this.value;
    this.from = from;
    this.size = to - from;
    return (this.value = this.decode(this.buffer, from, to));
  }

  private isRepeated(from: number, to: number): boolean {
    const { buffer, size } = this;
    if (to - from !== size) return false;
    for (let i = 0; i < size; i++) if (buffer[from + i] !== buffer[this.from + i]) return false;
    return true;
  }
}

export const readHost: ReadBytes<HostAddress> = (bytes, from, to) => ({
  ip: bytes.subarray(from, to - 4),
  port: bytes.readInt32BE(to - 4),
});

const readText: ReadBytes<string> = (bytes, from, to) => bytes.toString('utf8', from, to);
const readHostText: ReadBytes<string> = (bytes, from, to) => formatHost(readHost(bytes, from, to));
const readIdPrefix: ReadBytes<string> = (bytes, from, to) => offsetIdPrefix(readHost(bytes, from, to));

/** The texts that the records of one answer usually have in common. Comparing their bytes costs a fraction of making them again. */
export class SharedTexts {
  readonly topic: RepeatedText;
  readonly bornHost: RepeatedText;
  readonly storeHost: RepeatedText;
  readonly idPrefix: RepeatedText;

  constructor(buffer: Buffer) {
    this.topic = new RepeatedText(buffer, readText);
    this.bornHost = new RepeatedText(buffer, readHostText);
    this.storeHost = new RepeatedText(buffer, readHostText);
    this.idPrefix = new RepeatedText(buffer, readIdPrefix);
  }
}
