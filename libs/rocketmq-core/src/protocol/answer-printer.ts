import { assert, writeInt32 } from '../base/index.js';
import type { Command, HeaderOf } from './command.js';
import { LENGTH_SIZE, PREFIX_SIZE } from './frame-limits.js';
import { printExt } from './header-json.js';
import { quoted } from './json-quote.js';
import { NO_ROOM, writeBytes, writeNumber, writeUtf8 } from './plain-bytes.js';
import { VERSION } from './versions.js';

const CODE = Buffer.from('{"code":');
const EXT = Buffer.from(',"extFields":{');
const COMMA = Buffer.from(',');
const QUOTE = Buffer.from('"');
const END = Buffer.from(`,"serializeTypeCurrentRPC":"JSON","version":${VERSION}}`);
const SIZE_MAX = 4096;

type Values = Readonly<Record<string, unknown>>;

export interface PlainAnswer<C extends Command> {
  readonly code: number;
  readonly opaque: number;
  readonly header: HeaderOf<C['response']>;
  /** Fields that the row of the command does not list. */
  readonly ext: ReadonlyMap<string, string> | undefined;
  readonly remark?: string | undefined;
  /** Bytes of the body, which the caller sends after the printed ones. Default: 0. */
  readonly bodySize?: number;
}

/** The printed ext fields that all answers of one handler share. */
interface SharedExt {
  readonly ext: ReadonlyMap<string, string> | undefined;
  readonly command: Command;
  readonly bytes: Buffer;
  /** Names that the row also lists. An answer that has such a field in its header needs `encodeFrame`, which writes it once. */
  readonly overlapping: readonly string[];
}

/**
 * Writes answers without their bodies: the same bytes as `encodeFrame`, without allocating a string, a map or a buffer for each. Building their
 * strings would cost more than the rest of the work for a send or a pull. Successive answers usually differ only in values of the same
 * length; then only these values are written.
 */
export class AnswerPrinter {
  /** Holds the frame that was printed last. */
  readonly bytes = Buffer.allocUnsafe(SIZE_MAX);
  private size = 0;
  /** The shared ext fields of the frame in `bytes`; undefined when that frame is incomplete. */
  private printed: SharedExt | undefined;
  private remark: string | undefined;
  /** Start and end of each value in `bytes`: the code, the fields of the row in their order, the opaque. A missing field starts at NO_ROOM. */
  private readonly places: number[] = [];
  private readonly afterExt: Buffer;
  private shared: SharedExt | undefined;

  constructor(language: string) {
    this.afterExt = Buffer.from(`},"flag":1,"language":${quoted(language)},"opaque":`);
  }

  /** @returns the size of the frame in `bytes`; 0 when the answer needs `encodeFrame` */
  print<C extends Command>(command: C, answer: PlainAnswer<C>): number {
    const shared = this.sharedOf(command, answer.ext);
    for (const name of shared.overlapping) if ((answer.header as Values)[name] !== undefined) return 0;
    if (this.printed !== shared || this.remark !== answer.remark || !this.overwrite(command, answer)) {
      this.printed = undefined;
      this.size = this.printAll(command, answer, shared.bytes);
      if (this.size === NO_ROOM) return 0;
      writeInt32(this.bytes, this.size - PREFIX_SIZE, LENGTH_SIZE);
      this.printed = shared;
      this.remark = answer.remark;
    }
    writeInt32(this.bytes, this.size - LENGTH_SIZE + (answer.bodySize ?? 0), 0);
    return this.size;
  }

  /** @returns false when the answer has other fields than the last frame, or a value of another length; `bytes` then holds no valid frame */
  private overwrite<C extends Command>(command: C, { code, opaque, header }: PlainAnswer<C>): boolean {
    const { bytes, places } = this;
    if (writeNumber(bytes, places[0] ?? NO_ROOM, code) !== places[1]) return false;
    let at = 2;
    for (const { name, field } of command.responseRows) {
      const value = (header as Values)[name];
      const start = places[at] ?? NO_ROOM;
      if ((value === undefined) !== (start === NO_ROOM)) return false;
      if (value !== undefined && field.kind.write(bytes, start, value) !== places[at + 1]) return false;
      at += 2;
    }
    return writeNumber(bytes, places[at] ?? NO_ROOM, opaque) === places[at + 1];
  }

  private printAll<C extends Command>(command: C, { code, opaque, header, remark }: PlainAnswer<C>, sharedBytes: Buffer): number {
    const { bytes } = this;
    this.places.length = 0;
    let end = writeBytes(bytes, PREFIX_SIZE, CODE);
    end = this.placed(end, writeNumber(bytes, end, code));
    end = writeBytes(bytes, end, EXT);
    const fieldsAt = end;
    end = this.fields(command, header, end);
    if (sharedBytes.length > 0 && end > fieldsAt) end = writeBytes(bytes, end, COMMA);
    end = writeBytes(bytes, end, sharedBytes);
    end = writeBytes(bytes, end, this.afterExt);
    end = this.placed(end, writeNumber(bytes, end, opaque));
    if (remark !== undefined) end = writeUtf8(bytes, end, `,"remark":${quoted(remark)}`);
    return writeBytes(bytes, end, END);
  }

  private fields(command: Command, header: Values, from: number): number {
    const { bytes } = this;
    let end = from;
    for (const { name, openingBytes, field } of command.responseRows) {
      const value = header[name];
      if (value === undefined) {
        assert(field.optional, `required header field ${name} was not given`);
        this.placed(NO_ROOM, NO_ROOM);
        continue;
      }
      if (end > from) end = writeBytes(bytes, end, COMMA);
      end = writeBytes(bytes, end, openingBytes);
      end = this.placed(end, field.kind.write(bytes, end, value));
      end = writeBytes(bytes, end, QUOTE);
    }
    return end;
  }

  /** Records the place of a value. @returns its end */
  private placed(start: number, end: number): number {
    this.places.push(start, end);
    return end;
  }

  private sharedOf(command: Command, ext: ReadonlyMap<string, string> | undefined): SharedExt {
    const { shared } = this;
    if (shared !== undefined && shared.ext === ext && shared.command === command) return shared;
    const overlapping = command.responseRows.filter(({ wireName }) => ext?.has(wireName)).map(({ name }) => name);
    return (this.shared = { ext, command, overlapping, bytes: Buffer.from(ext === undefined ? '' : printExt(ext)) });
  }
}
