/** Numbers for each field: start and end of its name, start and end of its value. The end is stored as ~end when the value needs JSON's decoding. */
const STRIDE = 4;
/** Enough for the fields of nearly all requests. */
const FIELDS_START = 16;

/** The position of an end that may be stored as ~end. */
export const endOf = (end: number): number => (end < 0 ? ~end : end);

/** The positions of the ext fields in a header, counted from its first byte. A mark is the index of one field in this table. */
export class Marks {
  /** @param end marks are below it */
  constructor(
    private readonly numbers: number[] = new Array<number>(FIELDS_START * STRIDE),
    private end = 0,
  ) {}

  /**
   * Copies the marks into an array of exactly their size. `slice` makes it, because V8 may allocate the result of `new Array` in the old generation
   * after many such arrays have survived a garbage collection.
   */
  copy(): Marks {
    return new Marks(this.numbers.slice(0, this.end), this.end);
  }

  clear(): void {
    this.end = 0;
  }

  /** Number of fields. */
  get count(): number {
    return this.end / STRIDE;
  }

  /** The position after the last value. */
  get lastEnd(): number {
    return this.end > 0 ? endOf(this.valueEnd(this.end - STRIDE)) : 0;
  }

  add(nameFrom: number, nameTo: number, valueFrom: number, valueEnd: number): void {
    const { numbers, end } = this;
    numbers[end] = nameFrom;
    numbers[end + 1] = nameTo;
    numbers[end + 2] = valueFrom;
    numbers[end + 3] = valueEnd;
    this.end = end + STRIDE;
  }

  setValueEnd(mark: number, valueEnd: number): void {
    this.numbers[mark + 3] = valueEnd;
  }

  /** Moves the fields that begin after a position. */
  moveAfter(position: number, distance: number): void {
    const { numbers } = this;
    for (let mark = this.end - STRIDE; mark >= 0 && this.nameFrom(mark) > position; mark -= STRIDE) {
      for (let at = mark; at < mark + STRIDE; at++) {
        const old = numbers[at] ?? 0;
        numbers[at] = old < 0 ? old - distance : old + distance;
      }
    }
  }

  /** Index of the field, from 0. */
  indexOf(mark: number): number {
    return mark / STRIDE;
  }

  /** The mark of the next field; below 0 after the last one. */
  next(mark: number): number {
    return mark + STRIDE < this.end ? mark + STRIDE : -1;
  }
  first(): number {
    return this.end > 0 ? 0 : -1;
  }

  nameFrom(mark: number): number {
    return this.numbers[mark] ?? 0;
  }
  nameTo(mark: number): number {
    return this.numbers[mark + 1] ?? 0;
  }
  valueFrom(mark: number): number {
    return this.numbers[mark + 2] ?? 0;
  }
  /** Stored as ~end, which is below 0, when a JSON value contains escapes or bytes beyond ASCII. */
  valueEnd(mark: number): number {
    return this.numbers[mark + 3] ?? 0;
  }

  /** @param base start of the header in `bytes` */
  has(bytes: Buffer, base: number, nameFrom: number, nameTo: number): boolean {
    for (let mark = this.first(); mark >= 0; mark = this.next(mark)) {
      if (this.nameTo(mark) - this.nameFrom(mark) !== nameTo - nameFrom) continue;
      if (bytes.compare(bytes, base + nameFrom, base + nameTo, base + this.nameFrom(mark), base + this.nameTo(mark)) === 0) return true;
    }
    return false;
  }
}

/** A bit from the first letter and the length of a name. Only names with the same bit need the comparison of `Marks.has`. */
export const nameBit = (bytes: Buffer, from: number, to: number): number => 1 << (((bytes[from] ?? 0) + to - from) & 31);
