// A broker copies a delayed message twice, and reads or adds only a few of its properties. It therefore works on the text where that gives the
// same bytes as parsing and printing would.
import { NAME_END, parseProperties, printProperties, propertyItem, propertyOf, VALUE_END } from './properties.js';

/** Bounds the search for a repeated name, which is quadratic. */
const ITEMS_MAX = 64;

/** True only if parsing and printing would give the same text: each item is complete, and no name is repeated. It may be false for such a text. */
function isPrinted(text: string): boolean {
  const hashes: number[] = [];
  for (let at = 0; at < text.length;) {
    const [nameEnd, end] = [text.indexOf(NAME_END, at), text.indexOf(VALUE_END, at)];
    if (nameEnd <= at || nameEnd >= end - 1 || hashes.length === ITEMS_MAX) return false;
    let hash = 0;
    for (; at < nameEnd; at++) hash = (hash * 31 + text.charCodeAt(at)) & 0x3fffffff;
    if (hashes.includes(hash)) return false;
    hashes.push(hash);
    at = end + 1;
  }
  return true;
}

/** Searches its text for single properties, and parses it only for an iteration. */
class PrintedProperties implements ReadonlyMap<string, string> {
  private parsed: ReadonlyMap<string, string> | undefined;

  constructor(readonly text: string) {}

  private get all(): ReadonlyMap<string, string> {
    return (this.parsed ??= parseProperties(this.text));
  }

  get size(): number {
    return this.all.size;
  }

  get(name: string): string | undefined {
    return propertyOf(this.text, name);
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  forEach(visit: (value: string, name: string, map: ReadonlyMap<string, string>) => void): void {
    this.all.forEach(visit);
  }

  entries() {
    return this.all.entries();
  }

  keys() {
    return this.all.keys();
  }

  values() {
    return this.all.values();
  }

  [Symbol.iterator]() {
    return this.all.entries();
  }
}

/** As `parseProperties`, for a reader that asks for few properties and passes all of them to `textOfProperties`. */
export const propertiesToCopy = (text: string): ReadonlyMap<string, string> =>
  isPrinted(text) ? new PrintedProperties(text) : parseProperties(text);

/** As `printProperties`. */
export const textOfProperties = (properties: ReadonlyMap<string, string>): string =>
  properties instanceof PrintedProperties ? properties.text : printProperties(properties);

/** Gives the same text as parsing, setting each of these different names and printing. */
export function withProperties(text: string, changes: readonly (readonly [name: string, value: string])[]): string {
  const reprinted = () => printProperties(new Map([...parseProperties(text), ...changes]));
  if (!isPrinted(text)) return reprinted();
  let added = '';
  for (const [name, value] of changes) {
    const old = propertyOf(text, name);
    if (old === undefined) added += propertyItem(name, value);
    else if (old !== value) return reprinted();
  }
  return text + added;
}
