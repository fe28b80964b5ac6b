// A figure is a function that reduces a contestant's turns to a number. It is printed for the whole run and for each half.
import { fixed, median, table, whole } from './report.mjs';

export const HALVES_APART_MAX = 0.1;
export const halvesAgree = (halves, apartMax = HALVES_APART_MAX) => Math.max(...halves) <= (1 + apartMax) * Math.min(...halves);

const valuesOf = (turns, field) => turns.map((turn) => turn[field]);
const total = (turns, field) => valuesOf(turns, field).reduce((sum, value) => sum + value, 0);

export const rate = (turns) => total(turns, 'count') / total(turns, 'seconds');
export const perItem = (field) => (turns) => total(turns, field) / total(turns, 'count');
export const highest = (field) => (turns) => Math.max(...valuesOf(turns, field));
/** For values that cannot be added up, such as percentiles. */
export const medianOf = (field) => (turns) => median(valuesOf(turns, field));
export const sumOf = (figures) => (turns) => figures.reduce((sum, figure) => sum + figure(turns), 0);

/** The goal of a rate in comparison with an earlier build. */
export const NO_SLOWER = { least: 1 };

const shown = (value) => (value < 100 ? fixed : whole)(value);
const withHalves = (figure, turns) => [turns, turns.slice(0, turns.length / 2), turns.slice(turns.length / 2)].map(figure);
const printed = ([value, ...halves]) => `${shown(value)} (${halves.map(shown).join(' / ')})`;

function verdict(value, { least, most } = {}) {
  if (least !== undefined) return ` ${value >= least ? '✓' : '✗'} (goal ≥ ${least})`;
  return most === undefined ? '' : ` ${value <= most ? '✓' : '✗'} (goal ≤ ${most})`;
}

/** @param goal has either `least` or `most` */
export const figureCell = (figure, turns, goal) => printed(withHalves(figure, turns)) + verdict(figure(turns), goal);

/** Prints the sum of the figures, followed by its terms. */
export const sumCell = (figures, turns) =>
  `${figureCell(sumOf(figures), turns)}: ${figures.map((figure) => shown(figure(turns))).join(' + ')}`;

/** @returns the ratio of the whole run, followed by those of its halves */
export function ratiosOf(figure, turns, peerTurns) {
  const peers = withHalves(figure, peerTurns);
  return withHalves(figure, turns).map((value, at) => value / peers[at]);
}

export function ratioCell(figure, turns, peerTurns, goal) {
  const ratios = ratiosOf(figure, turns, peerTurns);
  return printed(ratios) + (halvesAgree(ratios.slice(1)) ? '' : ', unsteady') + verdict(ratios[0], goal);
}

/**
 * Prints a column for each server, and the ratios of `ours` to `apache` and to `other` if they have run.
 * @param titles of the servers, by name
 * @param rows each has a title, the turns by name, a figure, and the goals by the name of the peer
 */
export function serverTable(titles, rows) {
  const names = Object.keys(rows[0][1]);
  const peers = ['apache', 'other'].filter((peer) => names.includes(peer) && names.includes('ours'));
  const cells = rows.map(([title, turns, figure, goals = {}]) => [
    title,
    ...names.map((name) => figureCell(figure, turns[name])),
    ...peers.map((peer) => ratioCell(figure, turns.ours, turns[peer], goals[peer])),
  ]);
  return table(['', ...names.map((name) => titles[name]), ...peers.map((peer) => `ratio to ${titles[peer]}`)], cells).join('\n');
}
