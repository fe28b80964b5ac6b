import { figureCell, medianOf, NO_SLOWER, perItem, rate, ratioCell, sumCell } from '../../kit/figures.mjs';
import { fixed, hardware, table } from '../../kit/report.mjs';
import { BATCH_PEERS, SINGLE_PEERS } from './plan.mjs';

const CPU_TIMES = ['applicationUs', 'databaseUs', 'brokerUs'].map(perItem);
const roundTrips = perItem('roundTrips');

/** @returns the turns of the peer with the best figure, or undefined if none has run */
function bestOf(peers, turns, figure) {
  const candidates = peers.map((peer) => turns[peer]).filter(Boolean);
  return candidates.sort((a, b) => figure(a) - figure(b)).at(figure === rate ? -1 : 0);
}

function tableOf({ title: heading, figure, contestants, turns }) {
  const rows = contestants.map(({ name, title, peers = [] }) => {
    const [own, best] = [turns[name], bestOf(peers, turns, figure)];
    return [title, figureCell(figure, own), best ? ratioCell(figure, own, best) : '', sumCell(CPU_TIMES, own), fixed(roundTrips(own))];
  });
  return table(['', heading, 'To its peer', 'CPU µs', 'Round trips'], rows).join('\n');
}

export const report = (sections, method) =>
  [
    '# Chains of transactions',
    `${hardware()}. ${method}`,
    'The peer of single transactions is graphile-worker, and that of batches is the better setup of pg-boss. ' +
      'The last two columns are per chain, and the CPU time is that of application + database + broker and name server.',
    ...sections.flatMap(({ caption, results }) => [caption, ...results.map(tableOf)]),
  ].join('\n\n');

/** Each goal has a title, a limit, a part, a figure, a contestant and, if it is a ratio, the peers. */
const GOALS = [
  ['Round trips per chain at full load, with a key', { most: 13 }, 'distant', roundTrips, 'keyed'],
  ['Single listeners to the other build: rate', NO_SLOWER, 'rate', rate, 'ours', ['other-ours']],
  ['Single listeners to graphile-worker: rate', { least: 0.94 }, 'rate', rate, 'ours', SINGLE_PEERS],
  ['Single listeners to graphile-worker: median time at low load', { most: 1.4 }, 'time', medianOf('medianMs'), 'ours', SINGLE_PEERS],
  ['Batch listeners to pg-boss: rate', { least: 1.3 }, 'rate', rate, 'batches', BATCH_PEERS],
];

/** @returns a line for each goal whose contestants have run */
export function goals(sections) {
  const parts = sections.flatMap(({ results }) => results);
  return GOALS.flatMap(([title, limit, partName, figure, name, peers]) => {
    const turns = parts.find((part) => part.name === partName)?.turns;
    if (turns?.[name] === undefined) return [];
    if (peers === undefined) return [`${title}: ${figureCell(figure, turns[name], limit)}`];
    const best = bestOf(peers, turns, figure);
    return best === undefined ? [] : [`${title}: ${ratioCell(figure, turns[name], best, limit)}`];
  });
}
