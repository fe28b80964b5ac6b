import { readInt32 } from '../../base/index.js';
import { WrittenHeader } from '../answer-printer.js';
import { NO_ROOM, writeNumber, writePlainBytes, writePlainText } from '../plain-bytes.js';
import { offsetMessageId } from './message-id.js';
import type { HostAddress } from './message.js';
import { KnownProperty, type PropertyBytes } from './property-bytes.js';

const { UNIQ_KEY } = KnownProperty;
const DIGITS = Buffer.from('0123456789ABCDEF');
const COMMA = 0x2c;

/** The ids of all messages of a batch are joined by commas; its queue offset is that of the first. */
export class SendAnswerHeader extends WrittenHeader {
  readonly queueId: number;
  readonly queueOffset: number;
  private readonly physicalOffsets: readonly number[];
  private readonly storeHost: HostAddress;
  private readonly properties: PropertyBytes;

  constructor(
    placement: { readonly queueOffset: number; readonly physicalOffset: number; readonly physicalOffsets?: readonly number[] | undefined },
    sent: { readonly queueId: number; readonly storeHost: HostAddress; readonly properties: PropertyBytes },
    readonly recallHandle: string | undefined,
  ) {
    super();
    this.queueId = sent.queueId;
    this.queueOffset = placement.queueOffset;
    this.physicalOffsets = placement.physicalOffsets ?? [placement.physicalOffset];
    this.storeHost = sent.storeHost;
    this.properties = sent.properties;
  }

  get msgId(): string {
    return this.physicalOffsets.map((physicalOffset) => offsetMessageId(this.storeHost, physicalOffset)).join();
  }

  get transactionId(): string | undefined {
    return this.properties.get(UNIQ_KEY);
  }

  write(name: string, target: Buffer, at: number): number | undefined {
    const { properties, recallHandle } = this;
    switch (name) {
      case 'msgId':
        return writeOffsetIds(target, at, this.storeHost, this.physicalOffsets);
      case 'queueId':
        return writeNumber(target, at, this.queueId);
      case 'queueOffset':
        return writeNumber(target, at, this.queueOffset);
      case 'transactionId':
        return writePlainBytes(target, at, properties.memory.bytes, { from: properties.startOf(UNIQ_KEY), to: properties.endOf(UNIQ_KEY) });
      case 'recallHandle':
        return recallHandle === undefined ? undefined : writePlainText(target, at, recallHandle);
      default:
        return undefined;
    }
  }
}

/** Bytes of `count` ids with commas between them. An id has two digits for each byte of address, port and offset. */
export const offsetIdsSize = (host: HostAddress, count: number): number => count * (2 * (host.ip.length + 12) + 1) - 1;

/** Writes the `offsetMessageId` of each offset, with commas between them. @returns the end, or NO_ROOM */
export function writeOffsetIds(target: Buffer, at: number, host: HostAddress, physicalOffsets: readonly number[]): number {
  if (at < 0 || at + offsetIdsSize(host, physicalOffsets.length) > target.length) return NO_ROOM;
  let end = at;
  for (const physicalOffset of physicalOffsets) {
    if (end > at) target[end++] = COMMA;
    for (let i = 0; i < host.ip.length; i += 4) end = writeHex(target, end, readInt32(host.ip, i));
    end = writeHex(target, end, host.port);
    end = writeHex(target, end, (physicalOffset / 0x1_0000_0000) | 0);
    end = writeHex(target, end, physicalOffset | 0);
  }
  return end;
}

function writeHex(target: Buffer, at: number, int32: number): number {
  for (let i = 0; i < 8; i++) target[at + i] = DIGITS[(int32 >> (28 - 4 * i)) & 0xf] ?? 0;
  return at + 8;
}
