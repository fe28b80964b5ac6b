import { fixed, hardware, median, ranged, table, whole } from '../../report.mjs';
import { BATCH_PEERS, SINGLE_PEERS } from './plan.mjs';

const isHigherBetter = (figure) => figure === 'perSecond';

/** The figure of each round. The list is empty if the contestant has not run. */
const figuresOf = (rounds, figure, name) => rounds.flatMap((round) => round[name]?.[figure] ?? []);

/** The ratio of each round to the peer with the best median. The list is empty if either side has not run. */
function ratiosOf(rounds, figure, name, peers) {
  const candidates = peers.map((peer) => figuresOf(rounds, figure, peer)).filter(({ length }) => length > 0);
  const best = candidates.sort((a, b) => median(a) - median(b)).at(isHigherBetter(figure) ? -1 : 0);
  return best === undefined ? [] : figuresOf(rounds, figure, name).map((value, at) => value / best[at]);
}

function tableOf({ title: heading, figure, contestants, rounds }) {
  const rows = contestants.map(({ name, title, peers = [] }) => {
    const all = (field) => figuresOf(rounds, field, name);
    const cpu = ['applicationUs', 'databaseUs', 'brokerUs'].map((field) => Math.round(median(all(field))));
    const ratios = ratiosOf(rounds, figure, name, peers);
    return [
      title,
      ranged(all(figure), figure === 'medianMs' ? fixed : whole),
      ratios.length > 0 ? ranged(ratios) : '',
      `${cpu.map(whole).join(' + ')} = ${whole(cpu.reduce((a, b) => a + b))}`,
      fixed(median(all('roundTrips'))),
    ];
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
  ['Round trips per chain at full load, with a key', 13, 'distant', 'roundTrips', 'keyed'],
  ['Rate of that chain to the other build (0.6.0)', 2, 'distant', 'perSecond', 'keyed', ['other-keyed']],
  ['Single listeners to graphile-worker: rate', 1.2, 'rate', 'perSecond', 'ours', SINGLE_PEERS],
  ['Single listeners to graphile-worker: median time at low load', 1.4, 'time', 'medianMs', 'ours', SINGLE_PEERS],
  ['Batch listeners to pg-boss: rate', 1.3, 'rate', 'perSecond', 'batches', BATCH_PEERS],
  ['CPU time of the application to our design by hand', 1.6, 'rate', 'applicationUs', 'ours', ['floor']],
];

/** @returns a line for each goal whose contestants have run */
export function goals(sections) {
  const parts = sections.flatMap(({ results }) => results);
  return GOALS.flatMap(([title, limit, partName, figure, name, peers]) => {
    const rounds = parts.find((part) => part.name === partName)?.rounds ?? [];
    const values = peers === undefined ? figuresOf(rounds, figure, name) : ratiosOf(rounds, figure, name, peers);
    if (values.length === 0) return [];
    const [isMet, bound] = isHigherBetter(figure) ? [median(values) >= limit, 'more'] : [median(values) <= limit, 'less'];
    return [`${isMet ? '✓' : '✗'} ${title}: ${ranged(values)}, goal ${limit} or ${bound}`];
  });
}
