// The layout of a message in the commit log, and in the answers to pulls, queries and views. No other file contains these positions.
//
//     0        4        8        12       16       20           28           36       40           48
//     | size   | magic  | crc    | queue  | flag   | queueOffset| physical   | sysFlag| bornTime   | bornHost 8 | 20
//     + 8 storeTime + 8 | 20 storeHost + 4 reconsumeTimes + 8 preparedTransactionOffset
//     + 4 bodySize + body + 1 (V1) | 2 (V2) topicSize + topic + 2 propertiesSize + properties
//
// Big-endian. A host is an IP of 4 or 16 bytes (sysFlag bits 4 and 5) and an int32 port. See docs/formats/record.md.
import { assert, crc32, readInt32, readInt64, saturate, Words, writeInt64 } from '../../base/index.js';
import { NO_ROOM, writeUtf8 } from '../plain-bytes.js';
import type { HostAddress } from './message.js';
import { PROPERTIES_SIZE_MAX } from './properties.js';
import { propertyBytesOf, type Properties } from './property-bytes.js';
import { PropertyName } from './property-name.js';
import { SysFlag } from './sys-flags.js';

export const MAGIC_V1 = 0xdaa320a7 | 0;
/** Marks a record whose topic has more than 127 bytes, so that its length is an int16. */
export const MAGIC_V2 = 0xdaa320ab | 0;
/** Marks the unused end of a segment. */
export const MAGIC_BLANK = 0xcbd43194 | 0;
/** Size and magic of a blank record. Every record leaves at least this much room in its segment. */
export const BLANK_SIZE_MIN = 8;

/** Byte positions from the start of the record. Fields after the born host have no fixed position, because its size varies. */
export const RecordPosition = {
  size: 0,
  magic: 4,
  bodyCrc: 8,
  queueId: 12,
  flag: 16,
  queueOffset: 20,
  physicalOffset: 28,
  sysFlag: 36,
  bornTimestamp: 40,
  bornHost: 48,
} as const;

/** Size of a record without hosts, body, topic, properties and the length of the topic. */
const FIXED_SIZE = 48 + 8 + 4 + 8 + 4 + 2;
/** Size of a record with IPv4 hosts, a topic of one byte and neither body nor properties. */
export const RECORD_SIZE_MIN = FIXED_SIZE + 8 + 8 + 1 + 1;
const V1_TOPIC_SIZE_MAX = 127;
/** `__CRC32#` 0x01, ten digits, 0x02. */
export const PROPERTY_CRC_SIZE = 20;
const CRC_ITEM_START = Buffer.from(`${PropertyName.CRC32}\u0001`);
const VALUE_END = 2;
const ZERO = 0x30;
/** Most UTF-8 bytes for one UTF-16 unit. */
const UTF8_BYTES_MAX = 3;

/** The parts of a record that are known before it has its place in the log. The drafts of the store have this form. */
export interface RecordOf<P extends Properties> {
  readonly topic: string;
  readonly queueId: number;
  readonly flag: number;
  /** The two bits for IPv6 hosts are ignored; the encoder sets them from the hosts. */
  readonly sysFlag: number;
  readonly bornTimestamp: number;
  readonly bornHost: HostAddress;
  readonly storeHost: HostAddress;
  readonly reconsumeTimes: number;
  readonly preparedTransactionOffset: number;
  readonly body: Buffer;
  /** The property text as stored. */
  readonly properties: P;
}

export type RecordContent = RecordOf<string>;

export interface RecordPlace {
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly storeTimestamp: number;
  /** Adds the property `__CRC32#` over the whole record. As Java: enabledAppendPropCRC. */
  readonly appendPropertyCrc?: boolean;
  /** @internal The `crc32` of the body, if the caller has a faster way to compute it. */
  readonly bodyCrc?: number;
}

const hostSize = (host: HostAddress) => host.ip.length + 4;

/** The bytes that the checksum adds. Properties that leave no room get none: Java refuses them, which would lose copies of stored messages. */
function addedSizeOf({ size, isOpen }: { readonly size: number; readonly isOpen: boolean }, appendPropertyCrc: boolean): number {
  const added = PROPERTY_CRC_SIZE + (isOpen ? 1 : 0);
  return appendPropertyCrc && size + added <= PROPERTIES_SIZE_MAX ? added : 0;
}

function propertiesSizeOf({ properties }: RecordOf<Properties>, appendPropertyCrc: boolean): number {
  const bytes = propertyBytesOf(properties);
  return bytes.size + addedSizeOf(bytes, appendPropertyCrc);
}

/** Size of the record in bytes. */
export function recordSize(content: RecordOf<Properties>, appendPropertyCrc = false): number {
  const topicSize = Buffer.byteLength(content.topic);
  return (
    FIXED_SIZE +
    hostSize(content.bornHost) +
    hostSize(content.storeHost) +
    content.body.length +
    (topicSize > V1_TOPIC_SIZE_MAX ? 2 : 1) +
    topicSize +
    propertiesSizeOf(content, appendPropertyCrc)
  );
}

/** An upper bound of `recordSize` that does not read the characters of the topic. */
export function recordSizeBound(content: RecordOf<Properties>, appendPropertyCrc = false): number {
  const { bornHost, storeHost, topic, body } = content;
  const texts = 2 + UTF8_BYTES_MAX * topic.length + propertiesSizeOf(content, appendPropertyCrc);
  return FIXED_SIZE + hostSize(bornHost) + hostSize(storeHost) + body.length + texts;
}

/**
 * Returns why the content cannot become a record, or undefined. As Java: MessageExtEncoder answers MESSAGE_ILLEGAL or PROPERTIES_SIZE_EXCEEDED.
 * @param limits body size in bytes; the record may have 64 KiB more
 */
export function recordProblem(content: RecordOf<Properties>, limits: { bodySizeMax: number }): string | undefined {
  if (content.body.length > limits.bodySizeMax)
    return `the body size of ${content.body.length} bytes exceeds the broker's maxMessageSize of ${limits.bodySizeMax} bytes`;
  if (content.topic === '') return 'the topic is empty';
  if (longerThan(content.topic, PROPERTIES_SIZE_MAX)) return 'the topic name is too long';
  if (propertiesSizeOf(content, false) > PROPERTIES_SIZE_MAX) return `the properties exceed ${PROPERTIES_SIZE_MAX} bytes`;
  return undefined;
}

// The bytes are counted only for long texts.
const longerThan = (text: string, sizeMax: number) => text.length * UTF8_BYTES_MAX > sizeMax && Buffer.byteLength(text) > sizeMax;

/**
 * Writes the record at `at`. The content must have passed `recordProblem` and `target` must have room for `recordSize` bytes.
 * @returns the size written
 */
export function encodeRecord(target: Buffer, at: number, content: RecordOf<Properties>, place: RecordPlace): number {
  return writeRecord(new Words(target), at, content, place);
}

/** As `encodeRecord`. It allocates nothing, because appends call it thousands of times in one turn of the event loop. */
export function writeRecord(target: Words, at: number, content: RecordOf<Properties>, place: RecordPlace): number {
  const { bytes, view } = target;
  let end = writeHead(target, at, content, place);
  const { body } = content;
  view.setInt32(end, body.length);
  bytes.set(body, end + 4);
  end = writeTopic(bytes, end + 4 + body.length, content.topic);
  const isV2 = end < 0;
  if (isV2) end = -end;
  view.setInt32(at + RecordPosition.magic, isV2 ? MAGIC_V2 : MAGIC_V1);

  const propertiesAt = end + 2;
  const properties = propertyBytesOf(content.properties);
  assert(propertiesAt + properties.size <= bytes.length, 'the record does not fit in the buffer');
  end = properties.copyTo(target, propertiesAt);
  const addsCrc = addedSizeOf(properties, place.appendPropertyCrc === true) > 0;
  if (addsCrc) {
    if (properties.isOpen) end = bytes.writeUInt8(VALUE_END, end);
    end += PROPERTY_CRC_SIZE;
  }
  const propertiesSize = end - propertiesAt;
  assert(propertiesSize <= PROPERTIES_SIZE_MAX && end <= bytes.length, 'the record is invalid or does not fit in the buffer');
  view.setInt16(propertiesAt - 2, propertiesSize);
  view.setInt32(at + RecordPosition.size, end - at);
  // The copy of a message may end with the checksum of its original, which readers would take for damage.
  if (addsCrc || (propertiesSize >= PROPERTY_CRC_SIZE && propertyCrcBefore(bytes, end) !== undefined)) writePropertyCrc(bytes, at, end);
  return end - at;
}

/** Leaves out size and magic, which depend on the rest of the record. @returns the position of the body length */
function writeHead(target: Words, at: number, content: RecordOf<Properties>, place: RecordPlace): number {
  const { view } = target;
  view.setInt32(at + RecordPosition.bodyCrc, place.bodyCrc ?? crc32(content.body));
  view.setInt32(at + RecordPosition.queueId, content.queueId);
  view.setInt32(at + RecordPosition.flag, content.flag);
  target.setInt64(at + RecordPosition.queueOffset, place.queueOffset);
  target.setInt64(at + RecordPosition.physicalOffset, place.physicalOffset);
  view.setInt32(at + RecordPosition.sysFlag, sysFlagWithHosts(content));
  target.setInt64(at + RecordPosition.bornTimestamp, content.bornTimestamp);
  let end = writeHost(target, at + RecordPosition.bornHost, content.bornHost);
  target.setInt64(end, place.storeTimestamp);
  end = writeHost(target, end + 8, content.storeHost);
  view.setInt32(end, content.reconsumeTimes);
  target.setInt64(end + 4, content.preparedTransactionOffset);
  return end + 12;
}

function sysFlagWithHosts(content: RecordOf<Properties>): number {
  const others = content.sysFlag & ~(SysFlag.BORN_HOST_V6 | SysFlag.STORE_HOST_V6);
  return (
    others | (content.bornHost.ip.length === 4 ? 0 : SysFlag.BORN_HOST_V6) | (content.storeHost.ip.length === 4 ? 0 : SysFlag.STORE_HOST_V6)
  );
}

function writeHost({ bytes, view }: Words, at: number, host: HostAddress): number {
  const size = host.ip.length;
  if (size === 4) view.setInt32(at, readInt32(host.ip, 0));
  else {
    assert(size === 16, 'an IP address must be 4 or 16 bytes long');
    bytes.set(host.ip, at);
  }
  view.setInt32(at + size, host.port);
  return at + size + 4;
}

/** @returns the position after the topic; negative when its length takes two bytes */
function writeTopic(target: Buffer, at: number, topic: string): number {
  const end = writeText(target, at + 1, topic);
  const size = end - at - 1;
  if (size <= V1_TOPIC_SIZE_MAX) {
    target[at] = size;
    return end;
  }
  target.writeInt16BE(size, at);
  return -writeText(target, at + 2, topic);
}

function writeText(target: Buffer, at: number, text: string): number {
  const roomyEnd = writeUtf8(target, at, text);
  if (roomyEnd !== NO_ROOM) return roomyEnd;
  const end = at + target.write(text, at);
  // `write` does not report a text that it truncates at the end of the buffer.
  if (target.length - end < 4) assert(end - at === Buffer.byteLength(text), 'the record does not fit in the buffer');
  return end;
}

/** @returns the value of `__CRC32#` in the record that ends here; undefined when that is not its last property, and NaN when it is no number */
export function propertyCrcBefore(buffer: Buffer, end: number): number | undefined {
  const itemAt = end - PROPERTY_CRC_SIZE;
  for (let i = 0; i < CRC_ITEM_START.length; i += 1) if (buffer[itemAt + i] !== CRC_ITEM_START[i]) return undefined;
  if (buffer[end - 1] !== VALUE_END) return undefined;
  let value = 0;
  for (let at = end - 2; at >= itemAt + CRC_ITEM_START.length; at -= 1) {
    const digit = (buffer[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) return NaN;
    value = value * 10 + digit;
  }
  return value;
}

/** Writes the decimal digits in reverse order. As Java: MessageDecoder.createCrc32. */
function writePropertyCrc(target: Buffer, start: number, end: number): void {
  const itemAt = end - PROPERTY_CRC_SIZE;
  let rest = crc32(target.subarray(start, itemAt));
  target.set(CRC_ITEM_START, itemAt);
  for (let at = itemAt + CRC_ITEM_START.length; at < end - 1; at += 1) {
    target[at] = ZERO + (rest % 10);
    rest = Math.floor(rest / 10);
  }
  target[end - 1] = VALUE_END;
}

export function patchQueueOffset(record: Buffer, at: number, queueOffset: number): void {
  writeInt64(record, queueOffset, at + RecordPosition.queueOffset);
}

export function patchPhysicalOffset(record: Buffer, at: number, physicalOffset: number): void {
  writeInt64(record, physicalOffset, at + RecordPosition.physicalOffset);
}

/** The first bytes of a record, which always contain its store time. */
export const RECORD_HEAD_SIZE = RecordPosition.bornHost + 20 + 8;

function storeTimestampAt(record: Buffer, at: number): number {
  const bornHostV6 = (record.readInt32BE(at + RecordPosition.sysFlag) & SysFlag.BORN_HOST_V6) !== 0;
  return at + RecordPosition.bornHost + (bornHostV6 ? 20 : 8);
}

/** @param head at least the first RECORD_HEAD_SIZE bytes of a record, from `at` on */
export function recordStoreTimestamp(head: Buffer, at = 0): number {
  return saturate(readInt64(head, storeTimestampAt(head, at)));
}

export const recordQueueOffset = (record: Buffer, at: number): number => saturate(readInt64(record, at + RecordPosition.queueOffset));

export function recordReconsumeTimes(record: Buffer, at: number): number {
  const storeHostV6 = (record.readInt32BE(at + RecordPosition.sysFlag) & SysFlag.STORE_HOST_V6) !== 0;
  return record.readInt32BE(storeTimestampAt(record, at) + 8 + (storeHostV6 ? 20 : 8));
}

export function patchStoreTimestamp(record: Buffer, at: number, storeTimestamp: number): void {
  writeInt64(record, storeTimestamp, storeTimestampAt(record, at));
}

/** Marks `size` bytes from `at` to the end of a segment as unused. Writes only the first 8 of them. */
export function writeBlank(target: Buffer, at: number, size: number): void {
  assert(size >= BLANK_SIZE_MIN, 'a segment must have room for its end-of-segment marker');
  target.writeInt32BE(size, at);
  target.writeInt32BE(MAGIC_BLANK, at + 4);
}
