import { INT32_MAX, Words } from '../base/index.js';
import type { FrameHeader } from './frame-header.js';
import type { HeaderTexts } from './header-texts.js';
import { NO_STRING, stringEnd } from './json-escapes.js';
import { endOf, type Marks } from './marks.js';
import { ScannedExt } from './scanned-ext.js';

/** A scanned header. Positions count from its first byte. */
export interface ReadHeader {
  readonly header: FrameHeader;
  readonly marks: Marks | undefined;
  /** Position of the digits of the opaque. */
  readonly opaqueFrom: number;
  readonly opaqueTo: number;
}

const STENCILS_MAX = 4;
const SIZE_MAX = 1024;
/** Each field has a bit in an int32. */
const FIELDS_MAX = 31;
const ZERO = 0x30;
/** Takes the place of a mark. */
const OPAQUE = -1;

/** A part of a stencil where a header may have other bytes, of any length: the value of an ext field, or the opaque. */
interface Gap {
  readonly mark: number;
  readonly from: number;
  readonly to: number;
}

// The headers of a sender have the same fields in the same order, and most values are equal. Comparing a header with an earlier one is cheaper
// than scanning it, and shows as well that it is well-formed and where its fields are.
/** Keeps JSON headers of one connection as patterns for the following ones. */
export class HeaderStencils {
  /** The newest comes first. */
  private stencils: readonly Stencil[] = [];
  private scannedCount = 0;
  /** The chunk of the last header, which often has the next one too. */
  private chunk: Words | undefined;

  /** @returns undefined when the header has to be scanned */
  find(bytes: Buffer, from: number, to: number, texts: HeaderTexts): FrameHeader | undefined {
    const candidate = new Candidate(this.wordsOf(bytes), from, to);
    for (const stencil of this.stencils) {
      const header = stencil.match(candidate, texts);
      if (header !== undefined) return header;
    }
    return undefined;
  }

  wordsOf(bytes: Buffer): Words {
    return this.chunk?.bytes === bytes ? this.chunk : (this.chunk = new Words(bytes));
  }

  /** Lets go of the received bytes, which an idle connection must not keep in memory. */
  endChunk(): void {
    this.chunk = undefined;
  }

  /** Keeps every second scanned header, so that a connection with a single request needs no stencil. @param header its bytes only */
  learn(header: Buffer, read: ReadHeader, texts: HeaderTexts): void {
    const { marks } = read;
    if (marks === undefined || marks.count > FIELDS_MAX || header.length > SIZE_MAX || read.header.opaque < 0) return;
    this.scannedCount += 1;
    if (this.scannedCount % 2 === 0) this.stencils = [new Stencil(header, read, marks, texts), ...this.stencils].slice(0, STENCILS_MAX);
  }
}

// A class, because V8 gives all literals with these field names one shape. The store has one with doubles, which kept `match` from being optimised.
class Candidate {
  constructor(
    readonly chunk: Words,
    readonly from: number,
    readonly to: number,
  ) {}
}

class Stencil {
  private readonly view: DataView;
  private readonly size: number;
  private readonly header: FrameHeader;
  private readonly pattern: ScannedExt;
  /** In the order of their positions. */
  private readonly gaps: Gap[] = [];

  constructor(
    received: Buffer,
    { header, opaqueFrom, opaqueTo }: ReadHeader,
    private readonly marks: Marks,
    texts: HeaderTexts,
  ) {
    this.size = received.length;
    const bytes = Buffer.alloc(this.size, received);
    this.view = new Words(bytes).view;
    this.header = { ...header, ext: undefined };
    this.pattern = new ScannedExt({ bytes, base: 0, marks, texts });
    if (opaqueTo > 0) this.gaps.push({ mark: OPAQUE, from: opaqueFrom, to: opaqueTo });
    for (let mark = marks.first(); mark >= 0; mark = marks.next(mark))
      this.gaps.push({ mark, from: marks.valueFrom(mark), to: endOf(marks.valueEnd(mark)) });
    this.gaps.sort((a, b) => a.from - b.from);
  }

  /** @returns undefined when the header differs outside the gaps, or has an invalid value in one */
  match(candidate: Candidate, texts: HeaderTexts): FrameHeader | undefined {
    const { chunk, from, to } = candidate;
    const { bytes } = chunk;
    let { marks } = this;
    let { opaque } = this.header;
    let changed = 0;
    // How much longer the header is than the stencil, up to the current gap.
    let shift = 0;
    let equalTo = this.firstDifference(candidate, 0, shift);
    for (const gap of this.gaps) {
      if (equalTo > gap.to) continue;
      if (equalTo < gap.from) return undefined;
      const start = from + gap.from + shift;
      const end = gap.mark === OPAQUE ? digitsEnd(bytes, start, to) : stringEnd(chunk, start, to);
      if (end === NO_STRING) return undefined;
      if (gap.mark === OPAQUE) opaque = numberAt(bytes, start, end);
      else changed |= 1 << marks.indexOf(gap.mark);
      marks = this.adjusted(marks, gap, shift, end < 0 ? end + from : end - from);
      shift = endOf(end) - from - gap.to;
      equalTo = this.firstDifference(candidate, gap.to, shift);
    }
    if (equalTo < this.size || this.size + shift !== to - from || opaque < 0) return undefined;
    const { code, flag, version, language, remark } = this.header;
    const ext = new ScannedExt({ bytes, base: from, marks, texts, likeness: { pattern: this.pattern, changed } });
    return { code, flag, opaque, version, language, remark, ext };
  }

  /** The marks of a header in which a gap ends at `end`. Headers share the marks of the stencil as long as they fit. */
  private adjusted(marks: Marks, { mark, to }: Gap, shift: number, end: number): Marks {
    if (end === (mark === OPAQUE ? to + shift : marks.valueEnd(mark))) return marks;
    const own = marks === this.marks ? marks.copy() : marks;
    own.moveAfter(to + shift, endOf(end) - to - shift);
    if (mark !== OPAQUE) own.setValueEnd(mark, end);
    return own;
  }

  /** @returns a position in the stencil from `start` on, at most the end of the shorter header */
  private firstDifference({ chunk: { view }, from, to }: Candidate, start: number, shift: number): number {
    const own = this.view;
    const end = Math.min(this.size, to - from - shift);
    const base = from + shift;
    let at = start;
    while (at + 4 <= end && own.getInt32(at, true) === view.getInt32(base + at, true)) at += 4;
    while (at < end && own.getUint8(at) === view.getUint8(base + at)) at += 1;
    return at;
  }
}

const isDigit = (byte = 0) => byte >= ZERO && byte <= ZERO + 9;

function digitsEnd(bytes: Buffer, from: number, to: number): number {
  let at = from;
  while (at < to && isDigit(bytes[at])) at += 1;
  return at;
}

/** @returns -1 for digits that are not a valid non-negative int32 */
function numberAt(bytes: Buffer, from: number, to: number): number {
  if (to === from || (bytes[from] === ZERO && to - from > 1)) return -1;
  let value = 0;
  for (let at = from; at < to; at++) value = value * 10 + (bytes[at] ?? 0) - ZERO;
  return value <= INT32_MAX ? value : -1;
}
