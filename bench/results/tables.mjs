// Reads the Markdown tables of a report, and removes the parts that only help while tuning.

const TABLE = /^\|.*(?:\n\|.*)*/gm;
const FIGURE = /^[\d,.]+/;
const cellsOf = (line) =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());
const rowsOf = (table) => table.split('\n').map(cellsOf);

export const numberOf = (figure) => Number(figure.replaceAll(',', ''));

/** Ends the title of a row whose figure belongs to another section or table, so that the results have each figure once. */
export const NOT_SAVED = ' (not saved)';

const isWorkingNote = (title) => /^goal$|other build/i.test(title) || title.endsWith(NOT_SAVED);

/** Removes the goals with their marks, the rows and columns of "the other build", and the rows that are `NOT_SAVED`. */
export function withoutWorkingNotes(report) {
  const unmarked = report.replaceAll(/ [✓✗]| \(goal [^)]*\)/g, '');
  return unmarked.replaceAll(TABLE, (table) => {
    const [head, ...rest] = rowsOf(table);
    const rows = [head, ...rest.filter(([title]) => !isWorkingNote(title))];
    return rows.map((row) => `| ${row.filter((_, at) => !isWorkingNote(head[at])).join(' | ')} |`).join('\n');
  });
}

/**
 * @param row the first cells of the row
 * @returns the figure that begins the cell, as it is printed; undefined if no table has that cell
 */
export function figureIn(report, row, column) {
  for (const [head, ...rows] of (report.match(TABLE) ?? []).map(rowsOf)) {
    const cell = rows.find((cells) => row.every((title, at) => cells[at] === title))?.[head.indexOf(column)];
    const [figure] = FIGURE.exec(cell ?? '') ?? [];
    if (figure !== undefined) return figure;
  }
  return undefined;
}
