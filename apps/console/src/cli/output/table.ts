import stringWidth from 'fast-string-width';

export interface Column {
  readonly heading: string;
  /** Without control characters. */
  readonly cells: readonly string[];
  readonly isNumeric: boolean;
}

const GAP = '  ';
/** Names and addresses in narrower columns are hard to read. */
const WRAPPED_WIDTH_MIN = 12;
/** After a separator, and between a date and its time. */
const breakPoints = /(?<=[-, @]|-\d\dT)/;
/** Addresses and message ids are copied into other commands. */
const staysWhole = (cell: string) => /^(?:[\w.-]+:\d+|[\dA-F]{32,})$/.test(cell);

export const widest = (texts: readonly string[]): number => texts.reduce((width, text) => Math.max(width, stringWidth(text)), 0);

export function padded(text: string, width: number, alignsRight = false): string {
  const blanks = ' '.repeat(Math.max(0, width - stringWidth(text)));
  return alignsRight ? blanks + text : text + blanks;
}

/**
 * Lays out a table. To make it fit, the widest columns continue on further lines; nothing is cut.
 * @param widthMax in terminal cells, of which a CJK character takes two
 * @returns undefined when there are too many columns for this width
 */
export function tableLines(columns: readonly Column[], widthMax: number): string[] | undefined {
  const fitted = fit(columns, widthMax - GAP.length * (columns.length - 1));
  if (fitted === undefined) return undefined;
  const graphemes = new Intl.Segmenter();
  const rowLines = (cells: readonly string[][]) =>
    Array.from({ length: Math.max(...cells.map((lines) => lines.length)) }, (_, line) =>
      fitted
        .map(({ width, isNumeric }, column) => padded(cells[column]?.[line] ?? '', width, isNumeric))
        .join(GAP)
        .trimEnd(),
    );
  const headings = fitted.map(({ heading, width }) => (stringWidth(heading) <= width ? [heading] : heading.split('_')));
  const rows = (columns[0]?.cells ?? []).map((_, row) => fitted.map(({ cells, width }) => wrapped(cells[row] ?? '', width, graphemes)));
  return [headings, ...rows].flatMap(rowLines);
}

/** Wraps as little as possible: the headings first, then cells at their break points, then cells anywhere. Numbers stay whole. */
function fit(columns: readonly Column[], room: number): (Column & { readonly width: number })[] | undefined {
  const fits = (sized: readonly { width: number }[]) => sized.reduce((sum, { width }) => sum + width, 0) <= room;
  const whole = columns.map((column) => ({ ...column, width: widest([column.heading, ...column.cells]) }));
  if (fits(whole)) return whole;
  for (const unbroken of [(cell: string) => cell.split(breakPoints), () => []]) {
    const bounds = columns.map((column) => ({
      column,
      min: widest([
        ...column.heading.split('_'),
        ...(column.isNumeric ? column.cells : column.cells.flatMap((cell) => (staysWhole(cell) ? cell : unbroken(cell)))),
      ]),
      max: widest(column.cells),
    }));
    for (let limit = room; limit >= WRAPPED_WIDTH_MIN; limit--) {
      const narrowed = bounds.map(({ column, min, max }) => ({ ...column, width: Math.max(min, Math.min(max, limit)) }));
      if (fits(narrowed)) return narrowed;
    }
  }
  return undefined;
}

function wrapped(text: string, width: number, graphemes: Intl.Segmenter): string[] {
  if (stringWidth(text) <= width) return [text];
  const pieces = text
    .split(breakPoints)
    .flatMap((word) => (stringWidth(word) <= width ? word : Array.from(graphemes.segment(word), ({ segment }) => segment)));
  const lines: string[] = [];
  let line = '';
  for (const piece of pieces) {
    if (stringWidth(line + piece) > width) {
      lines.push(line);
      line = '';
    }
    line += piece;
  }
  return [...lines, line];
}
