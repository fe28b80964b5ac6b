import { oneLine as printable } from 'rocketmq-core/internal/base';

export { printable };

/** As `printable`, but keeps the line ends. Unlike `join`, concatenation does not copy a large body. */
export const printableLines = (text: string): string =>
  text
    .split('\n')
    .map(printable)
    .reduce((lines, line) => `${lines}\n${line}`);

/** JSON.stringify escapes only the C0 controls. The further escapes do not change the parsed value. */
export function printableJson(value: unknown, indent?: number): string {
  const plain = (_: string, part: unknown): unknown => (part instanceof Map ? Object.fromEntries(part) : (part ?? null));
  return printableLines(JSON.stringify(value, plain, indent));
}
