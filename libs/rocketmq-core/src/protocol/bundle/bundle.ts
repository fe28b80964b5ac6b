// The body of a bundle: several sends, replies or pushes of replies in one frame. docs/internals/bundles.md has the layout.
import { KIB, ProtocolViolation, readInt32, writeInt32 } from '../../base/index.js';
import { type Command, defineCommand } from '../command.js';
import { PushReplyMessageToClient, SendMessageV2, SendReplyMessageV2 } from '../commands/messaging.js';
import type { Frame } from '../frame.js';
import { At, ItemFields, OWN_FIELDS, type OwnField, type Template } from './item-fields.js';

/** The envelope has no handler and no access rule, because each item has those of its own command. Its results have the same code. */
export const Bundle = defineCommand({ code: 21121, name: 'BUNDLE', access: 'any', request: {}, response: {} });

export const ITEMS_MAX = 64;
/** An item keeps its whole bundle in memory, although it counts only with its own size. */
export const BUNDLE_SIZE_MAX = 64 * KIB - 1;
/** The index of the template precedes each item. */
const INDEX_SIZE = 1;
/** A length precedes the text of a new template. */
const LENGTH_SIZE = 2;

type Header = Readonly<Record<string, unknown>>;

export interface BundledRequest {
  readonly command: Command;
  readonly header: Header;
  readonly body: Buffer;
  readonly opaque: number;
}

interface Form {
  readonly sharedRows: Command['requestRows'];
  readonly names: Template['names'];
}

function formOf({ code, requestRows }: Command): [number, Form] {
  const isOwn = ({ name }: { readonly name: string }) => OWN_FIELDS.includes(name as OwnField);
  const names = Object.fromEntries(requestRows.filter(isOwn).map(({ name, wireName }) => [name, wireName])) as Template['names'];
  return [code, { sharedRows: requestRows.filter((row) => !isOwn(row)), names }];
}

const forms: ReadonlyMap<number, Form> = new Map([SendMessageV2, SendReplyMessageV2, PushReplyMessageToClient].map(formOf));

/** Whether requests of this command can be items of a bundle. */
export const isBundled = ({ code }: Command): boolean => forms.has(code);

const isInt32 = (value: unknown): boolean => typeof value === 'number' && (value | 0) === value;

const hasOwnFields = ({ queueId, sysFlag, flag, bornTimestamp, properties }: Header): boolean =>
  isInt32(queueId) && isInt32(sysFlag) && isInt32(flag) && Number.isSafeInteger(bornTimestamp) && typeof properties === 'string';

const sharedRowsOf = ({ code }: Command): Form['sharedRows'] => forms.get(code)?.sharedRows ?? [];

function areAlike(a: BundledRequest, b: BundledRequest): boolean {
  if (a.command !== b.command) return false;
  for (const { name } of sharedRowsOf(a.command)) if (a.header[name] !== b.header[name]) return false;
  return true;
}

function templateText({ command, header }: BundledRequest): string {
  const parts: (number | string)[] = [command.code];
  for (const { name, wireName, field } of sharedRowsOf(command))
    if (header[name] !== undefined) parts.push(wireName, field.kind.print(header[name]));
  return JSON.stringify(parts);
}

/** Encodes one bundle after the other in the same memory. */
export class BundlePrinter {
  /** It is one character larger than a bundle, so that a text that `write` has truncated always exceeds the limit. */
  private bytes: Buffer | undefined;

  /** @returns the body, which is valid until the next call; undefined if the requests need frames of their own */
  print(requests: readonly BundledRequest[]): Buffer | undefined {
    this.bytes ??= Buffer.allocUnsafeSlow(BUNDLE_SIZE_MAX + 4);
    const { bytes } = this;
    const templates: BundledRequest[] = [];
    let at = 0;
    for (const request of requests) {
      if (!hasOwnFields(request.header) || at + INDEX_SIZE + LENGTH_SIZE > BUNDLE_SIZE_MAX) return undefined;
      const known = templates.findLastIndex((template) => areAlike(template, request));
      bytes[at] = known < 0 ? templates.length : known;
      at += INDEX_SIZE;
      if (known < 0) {
        templates.push(request);
        const size = bytes.write(templateText(request), at + LENGTH_SIZE);
        at = bytes.writeUInt16BE(size & 0xffff, at) + size;
      }
      at = writeItem(bytes, at, request);
    }
    return at > BUNDLE_SIZE_MAX ? undefined : bytes.subarray(0, at);
  }
}

/** @returns the end of the item, or Infinity if it does not fit */
function writeItem(bytes: Buffer, at: number, { header, body, opaque }: BundledRequest): number {
  if (at + At.end > BUNDLE_SIZE_MAX) return Infinity;
  const propertiesSize = bytes.write(header.properties as string, at + At.end);
  const bodyAt = at + At.end + propertiesSize;
  if (bodyAt + body.length > BUNDLE_SIZE_MAX) return Infinity;
  writeInt32(bytes, opaque, at + At.opaque);
  writeInt32(bytes, header.queueId as number, at + At.queueId);
  writeInt32(bytes, header.sysFlag as number, at + At.sysFlag);
  writeInt32(bytes, header.flag as number, at + At.flag);
  bytes.writeDoubleBE(header.bornTimestamp as number, at + At.bornTimestamp);
  writeInt32(bytes, (body.length << 16) | propertiesSize, at + At.bodySize);
  bytes.set(body, bodyAt);
  return bodyAt + body.length;
}

/** @throws ProtocolViolation */
export function parsedJson(text: string, what: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new ProtocolViolation(`${what} is not JSON`);
  }
}

function templateOf(text: string): Template {
  const parts = parsedJson(text, 'the template of a bundle');
  const [code, ...texts] = Array.isArray(parts) ? (parts as unknown[]) : [];
  const form = forms.get(code as number);
  if (form === undefined) throw new ProtocolViolation('the template of a bundle does not begin with the code of a send, a reply or a push');
  if (texts.length % 2 !== 0 || !texts.every((one) => typeof one === 'string'))
    throw new ProtocolViolation('the template of a bundle has a field that is not a pair of strings');
  // Each item copies these fields, so their number must be as small as in an ordinary frame.
  if (texts.length > 2 * form.sharedRows.length) throw new ProtocolViolation('the template of a bundle has more fields than its request');
  // The own fields get a place, so that the header of each item has its final shape when it is copied.
  const fields = new Map<string, string>(OWN_FIELDS.map((field) => [form.names[field], '0']));
  for (let at = 0; at < texts.length; at += 2) fields.set(texts[at] as string, texts[at + 1] as string);
  return { code: code as number, fields, names: form.names, decoded: undefined };
}

/** An item in the form of a frame. */
export interface BundleItem extends Frame {
  /** The bytes that the item takes in its bundle, including its template if it is the first to use it. */
  readonly size: number;
}

/**
 * Returns the requests of a bundle, which are views of its body.
 * @throws ProtocolViolation if any part is malformed, so that no item of such a bundle is handled
 */
export function decodeBundle(bundle: Frame): BundleItem[] {
  const { body: bytes, language, version, serialization } = bundle;
  if (bytes === undefined || bytes.length > BUNDLE_SIZE_MAX)
    throw new ProtocolViolation(`a bundle must have 1 to ${BUNDLE_SIZE_MAX} bytes`);
  const templates: Template[] = [];
  const items: BundleItem[] = [];
  for (let start = 0; start < bytes.length;) {
    if (items.length === ITEMS_MAX) throw new ProtocolViolation(`a bundle has more than ${ITEMS_MAX} items`);
    const index = bytes[start] ?? 0;
    let at = start + INDEX_SIZE;
    if (index === templates.length && at + LENGTH_SIZE <= bytes.length) {
      const textAt = at + LENGTH_SIZE;
      at = textAt + bytes.readUInt16BE(at);
      templates.push(templateOf(bytes.toString('utf8', textAt, at)));
    }
    const template = templates[index];
    if (template === undefined) throw new ProtocolViolation(`the bundle item at byte ${start} has no template`);
    const ext = new ItemFields(template, bytes, at);
    const body = ext.end > ext.bodyAt ? bytes.subarray(ext.bodyAt, ext.end) : undefined;
    const opaque = readInt32(bytes, at + At.opaque);
    const size = ext.end - start;
    items.push({ code: template.code, language, version, opaque, flag: 0, remark: undefined, ext, body, serialization, bundle, size });
    start = ext.end;
  }
  return items;
}
