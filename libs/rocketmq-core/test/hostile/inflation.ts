// Inflates one part of a valid body, up to nearly the size of the largest frame.
import { deflateSync } from 'node:zlib';
import { ByteWriter, MIB } from '../../src/base/index.js';
import type { SeededRandom } from '../../testing/index.js';

export const BODY_SIZE_MAX = 16 * MIB - 4096;

type Filler = (at: string) => string;

const VALUES: readonly Filler[] = [
  () => '{}',
  () => '[]',
  () => '[0]',
  () => '0',
  () => '0.5',
  () => '{"a":1}',
  (at) => `"${at}"`,
  (at) => `{${at}:0}`,
];
const ITEMS = VALUES.map(
  (value): Filler =>
    (at) =>
      `${value(at)},`,
);
const ENTRIES = ITEMS.flatMap((item): Filler[] => [(at) => `"${at}":${item(at)}`, (at) => `${at}:${item(at)}`]);
const CHARACTERS: readonly Filler[] = [
  () => 'a',
  () => '\\n',
  () => 'a||',
  (at) => `${at}||`,
  () => '(',
  () => ',',
  () => 'a=1 OR ',
  () => '////',
];
const LINES: readonly Filler[] = [() => '\n', () => 'a\n', (at) => `${at}=1\n`, () => 'a\\\n', () => '\\u0041'];

/** What may follow each character that opens a part of a JSON text. */
const FILLERS: Readonly<Record<string, readonly Filler[]>> = {
  '[': [...ITEMS, () => '['],
  '{': [...ENTRIES, () => '"a":{'],
  ':"': CHARACTERS,
};

export function filled(filler: Filler, size: number): string {
  const parts: string[] = [];
  for (let length = 0; length < size - 64;) {
    const part = filler(String(parts.length));
    parts.push(part);
    length += part.length;
  }
  return parts.join('');
}

export class Inflation {
  constructor(private readonly random: SeededRandom) {}

  json(valid: string): Buffer {
    const { 0: opening, index } = this.one([...valid.matchAll(/[[{]|:"/g)]);
    const at = index + opening.length;
    const filling = filled(this.one(FILLERS[opening] ?? []), this.size() - valid.length * 3);
    return Buffer.from(valid.slice(0, at) + filling + valid.slice(at));
  }

  settings(): Buffer {
    return Buffer.from(filled(this.one(LINES), this.size()));
  }

  /** A few hundred kilobytes can stand for a million topics, or for their attributes. */
  compressedRegistration(): Buffer {
    const out = new ByteWriter(MIB);
    const part = (text: string) => out.int32(Buffer.byteLength(text)).append(Buffer.from(text));
    const attributes = this.one<Filler>([
      () => '',
      (at) => `{"a":"${at}"}`,
      (at) => `{"a":"${at}",${filled((key) => `"${key}":"",`, 400)}}`,
    ]);
    const count = Math.floor((3 * this.size()) / (34 + attributes('1000000').length));
    part('{}');
    out.int32(count);
    for (let topic = 0; topic < count; topic += 1) part(`${topic} 1 1 6 SINGLE_TAG ${attributes(String(topic))}`);
    part('[]');
    out.int32(0);
    return deflateSync(out.finish(), { level: 1 });
  }

  /** The costliest bodies are those that stay just within a limit, so the sizes vary widely. */
  private size(): number {
    return Math.floor(BODY_SIZE_MAX / 2 ** (this.random.below(20) / 4));
  }

  private one<T>(values: readonly T[]): T {
    return values[this.random.below(values.length)] as T;
  }
}
