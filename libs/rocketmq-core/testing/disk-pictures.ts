import type { FileSystem } from '../src/runtime/index.js';
import type { StoreConfig } from '../src/store/index.js';
import { FakeClock } from './fake-clock.js';
import { makeStore, messageDraft } from './store-fixtures.js';

/** A disk with a store, and the positions of its messages in the log. */
export interface Picture {
  readonly physicalOffsets: readonly number[];
  readonly end: number;
}

export interface PictureOptions {
  readonly files: FileSystem;
  readonly config?: Partial<StoreConfig>;
  readonly count: number;
  /** Size of each body in bytes. */
  readonly bodySize?: number;
  readonly topic?: string;
  /** Wall-clock time of all messages, ms since the epoch. */
  readonly startMs?: number;
}

/** Creates a cleanly closed store with `count` messages in queue 0. Each body starts with the number of its message. */
export async function cleanStore({
  files,
  config = {},
  count,
  bodySize = 100,
  topic = 'TopicTest',
  startMs,
}: PictureOptions): Promise<Picture> {
  const store = makeStore(files, config, { clock: new FakeClock(startMs) });
  await store.open();
  const physicalOffsets: number[] = [];
  for (let i = 0; i < count; i += 1) {
    const outcome = await store.append(messageDraft({ topic, body: Buffer.from(`${i}:`.padEnd(bodySize, '.')) }));
    if (!('physicalOffset' in outcome)) throw new Error(`no message ${i}: ${JSON.stringify(outcome)}`);
    physicalOffsets.push(outcome.physicalOffset);
  }
  const end = store.figures().maxPhysicalOffset;
  await store.close();
  return { physicalOffsets, end };
}

/** Changes a cleanly closed store into that of a killed process. */
export function markKilled(files: FileSystem, root = '/store'): void {
  writeAt(files, `${root}/abort`, 0, Buffer.from('1'));
}

/** Overwrites bytes of a file. Creates the file if it is missing. */
export function writeAt(files: FileSystem, path: string, position: number, bytes: Buffer): void {
  const handle = files.openSync(path, 'create');
  handle.writeSync(bytes, position);
  handle.closeSync();
}

/** Inverts one bit of a file. */
export function flipBit(files: FileSystem, path: string, position: number): void {
  const byte = files.readFileSync(path)?.[position] ?? 0;
  writeAt(files, path, position, Buffer.from([byte ^ 1]));
}

/** The text of a table as an operator prepares it for an edit. */
export const withoutChecksum = (text: string): string => text.replace(/^,"checksum":.*\n/m, '');
