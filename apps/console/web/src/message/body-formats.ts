export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

interface JsonToken {
  readonly text: string;
  readonly kind?: 'key' | 'string' | 'literal';
}

/** Without a limit, deep nesting would make the output quadratic in the size of the body. */
const maxIndent = 20;
const lineBreak = (depth: number) => `\n${'  '.repeat(Math.min(depth, maxIndent))}`;

/** Indents valid JSON, or the start of it, token by token: parsing would round 64-bit ids and drop repeated keys. */
export function indentJson(json: string): JsonToken[] {
  const tokens = json.match(/"(?:[^"\\]|\\.)*"?|\{\}|\[\]|[{}[\],:]|[^\s{}[\],:]+/g) ?? [];
  let depth = 0;
  return tokens.map((text, index) => {
    if (text === '{' || text === '[') return { text: text + lineBreak(++depth) };
    if (text === '}' || text === ']') return { text: lineBreak(--depth) + text };
    if (text === ',') return { text: text + lineBreak(depth) };
    if (text === ':') return { text: ': ' };
    if (tokens[index + 1] === ':') return { text, kind: 'key' };
    return { text, kind: text.startsWith('"') ? 'string' : 'literal' };
  });
}

const bytesPerLine = 16;
const hex = (value: number, digits: number) => value.toString(16).padStart(digits, '0');
const printable = (byte: number) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.');

export function hexDump(bytes: Uint8Array): string {
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += bytesPerLine) {
    const line = [...bytes.subarray(offset, offset + bytesPerLine)];
    const digits = line.map((byte) => hex(byte, 2)).join(' ');
    lines.push(`${hex(offset, 8)}  ${digits.padEnd(3 * bytesPerLine)} ${line.map(printable).join('')}`);
  }
  return lines.join('\n');
}
