// The size of a sector, because the files of the tests are small.
const PAGE = 512;
const HOLE = Buffer.alloc(PAGE);

/** The bytes of a sparse file. Pages never change in place, so clones share them. */
export class FileContent {
  private pages = new Map<number, Buffer>();
  size = 0;

  /** Size of the written pages in bytes. */
  get allocated(): number {
    return this.pages.size * PAGE;
  }

  /** All bytes, with zeros up to the end of the last page. Callers must not change them. */
  wholePages(): readonly Buffer[] {
    return Array.from({ length: Math.ceil(this.size / PAGE) }, (_, page) => this.pages.get(page) ?? HOLE);
  }

  clone(): FileContent {
    const copy = new FileContent();
    copy.pages = new Map(this.pages);
    copy.size = this.size;
    return copy;
  }

  /** Returns fewer bytes at the end of the file. */
  read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, this.size - position)));
    this.readInto(bytes, position);
    return bytes;
  }

  /** Fills the target up to the end of the file. @returns the number of bytes */
  readInto(target: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.size - position));
    this.eachPage(position, length, (page, within, at, size) => {
      const bytes = this.pages.get(page) ?? HOLE;
      if (size === PAGE) target.set(bytes, at);
      else bytes.copy(target, at, within, within + size);
    });
    return length;
  }

  write(bytes: Buffer, position: number): void {
    this.eachPage(position, bytes.length, (page, within, at, size) => {
      const changed = this.changedPage(page, size);
      bytes.copy(changed, within, at, at + size);
      this.pages.set(page, changed);
    });
    this.size = Math.max(this.size, position + bytes.length);
  }

  truncate(length: number): void {
    if (length < this.size) {
      for (const page of this.pages.keys()) if (page * PAGE >= length) this.pages.delete(page);
      const last = this.pages.get(Math.floor(length / PAGE));
      if (last !== undefined) this.pages.set(Math.floor(length / PAGE), Buffer.concat([last.subarray(0, length % PAGE)], PAGE));
    }
    this.size = length;
  }

  /** Copies a page before a change. A write of a whole page needs no old bytes. */
  private changedPage(page: number, size: number): Buffer {
    // Allocated from the pool, because a separate buffer for each write would dominate the cost.
    const changed = Buffer.allocUnsafe(PAGE);
    const old = this.pages.get(page);
    if (size < PAGE && old === undefined) changed.fill(0);
    else if (size < PAGE) old?.copy(changed);
    return changed;
  }

  private eachPage(position: number, length: number, visit: (page: number, within: number, at: number, size: number) => void): void {
    for (let at = 0; at < length;) {
      const within = (position + at) % PAGE;
      const size = Math.min(PAGE - within, length - at);
      visit(Math.floor((position + at) / PAGE), within, at, size);
      at += size;
    }
  }
}
