/** Buffer sizes that are pooled, and how many buffers of each size are kept. */
const kinds = [
  { size: 16 * 1024, keptMax: 64 },
  { size: 64 * 1024, keptMax: 32 },
  { size: 256 * 1024, keptMax: 16 },
] as const;

/**
 * Node allocates smaller buffers as slices of a shared page. The limit does not follow `Buffer.poolSize`, which is eight times as large in
 * Node 26, because a page that holds only two or three answers puts the same pressure on the collector as separate buffers.
 */
const POOLED_SIZE_MIN = 4096;

/**
 * Pool of the buffers that hold the records of an answer until it is sent. Left to the garbage collector, these buffers cost more than the
 * reads: external memory counts as pressure, and V8 answers pressure with full collections.
 *
 * The pool keeps at most 7 MiB.
 */
export class AnswerMemory {
  private readonly kept = kinds.map((kind) => ({ ...kind, free: [] as Buffer[] }));

  /**
   * @returns at least `size` bytes, and a function that returns them to the pool; undefined instead of it for buffers that are not pooled:
   *   small ones, and those larger than the largest pooled size
   */
  take(size: number): { readonly bytes: Buffer; readonly release: (() => void) | undefined } {
    const kind = size < POOLED_SIZE_MIN ? undefined : this.kept.find((one) => one.size >= size);
    if (kind === undefined) return { bytes: Buffer.allocUnsafe(size), release: undefined };
    const bytes = kind.free.pop() ?? Buffer.allocUnsafeSlow(kind.size);
    let taken = true;
    const release = () => {
      if (taken && kind.free.length < kind.keptMax) kind.free.push(bytes);
      taken = false;
    };
    return { bytes, release };
  }
}
