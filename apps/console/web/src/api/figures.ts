import type { Series } from './contract.js';

export const sum = <Row>(rows: readonly Row[], value: (row: Row) => number | undefined): number =>
  rows.reduce((total, row) => total + (value(row) ?? 0), 0);

export const greatest = <Row>(rows: readonly Row[], value: (row: Row) => number): number =>
  rows.reduce((max, row) => Math.max(max, value(row)), 0);

export const pointsOf = <Column extends string>(series: Series<NoInfer<Column>> | undefined, column: Column) =>
  series?.at.map((at, index) => [at, series[column][index] ?? undefined] as const) ?? [];
