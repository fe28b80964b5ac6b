import { PAGE_SIZE } from '../../base/index.js';
import type { FileSystem } from '../../runtime/index.js';
import { HandleCache } from '../segments/handle-cache.js';

/** Small, because the messages of one queue can be far apart in the log. */
const WINDOW = PAGE_SIZE;
const HANDLES_MAX = 256;
/** A walk through the log reads all queues in parallel. */
const WINDOWS_MAX = 32_768;

interface Window {
  readonly position: number;
  readonly bytes: Buffer;
}

/** Most of a store is zeros, and comparing the bytes with their neighbours is far faster than a loop over them. */
export const isZero = (bytes: Buffer): boolean => (bytes[0] ?? 0) === 0 && bytes.subarray(1).equals(bytes.subarray(0, -1));

/** Random access to files that are not being written. Opens them read-only. */
export class FileReader {
  private readonly handles: HandleCache;
  private readonly windows = new Map<string, Window>();

  constructor(readonly files: FileSystem) {
    this.handles = new HandleCache(files, HANDLES_MAX, 'read');
  }

  /** @returns fewer bytes at the end of the file. The buffer belongs to the caller */
  read(path: string, position: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, this.handles.get(path).readSync(bytes, 0, length, position));
  }

  /** As `read`, for small sequential reads. @returns a view of a read-ahead buffer, valid until the next call */
  peek(path: string, position: number, length: number): Buffer {
    const window = this.windows.get(path);
    const start = window === undefined ? -1 : position - window.position;
    if (window !== undefined && start >= 0 && start + length <= window.bytes.length) return window.bytes.subarray(start, start + length);
    if (length > WINDOW) return this.read(path, position, length);
    if (window === undefined && this.windows.size === WINDOWS_MAX) this.windows.clear();
    const bytes = this.read(path, position, WINDOW);
    this.windows.set(path, { position, bytes });
    return bytes.subarray(0, length);
  }

  sizeOf(path: string): number {
    return this.files.statSync(path)?.size ?? 0;
  }

  close(): void {
    this.handles.closeAll();
  }
}
