// The results of servers/run.mjs as tables: our servers beside Apache's, and our client beside Java's.
import { contestants, titles } from './contestants.mjs';
import { figureCell, highest, medianOf, NO_SLOWER, perItem, rate, ratioCell, serverTable } from './figures.mjs';
import { methodText } from './method.mjs';
import { machine, table, whole } from './report.mjs';

const sendRows = (flush, turns) => [
  [`Sends/s, ${flush}`, turns, rate, { apache: { least: 1.5 }, other: NO_SLOWER }],
  ['… p99 ms', turns, medianOf('p99'), { apache: { most: 0.5 } }],
  ['… server CPU µs for a send', turns, perItem('serverUs'), { apache: { most: 0.33 } }],
];

const serverRows = ({ sends, asyncSends, pace, starts }) => [
  ...sendRows('SYNC_FLUSH', sends),
  ...sendRows('ASYNC_FLUSH', asyncSends),
  ['From send to listener, p50 ms', pace, medianOf('p50'), { apache: { most: 1 } }],
  ['… p99 ms', pace, medianOf('p99'), { apache: { most: 1 } }],
  ['Start to first acknowledgement, ms', starts, medianOf('startMs'), { apache: { most: 0.25 } }],
  ['Resident MiB idle', starts, medianOf('all'), { apache: { most: 0.25 } }],
  ['… without pages of files', starts, medianOf('anonymous')],
  ['Resident MiB under load', sends, highest('all'), { apache: { most: 0.2 } }],
  ['… without pages of files', sends, highest('anonymous')],
];

function clientTable({ clientSends: sends, drains }) {
  if (sends === undefined) return '';
  const cpu = perItem('clientUs');
  const rows = [
    ["CPU µs for a send, beside Java's client", cpu, sends.node, sends.java, { most: 1.4 }],
    ["CPU µs for a consumed message, beside Java's client", cpu, drains.node, drains.java, { most: 1 }],
    ['CPU µs for a send with `enableMsgTrace`, beside one without', cpu, sends.traced, sends.node],
    ['Sends/s, beside the client of the other build', rate, sends.node, sends.other, NO_SLOWER],
    ['Consumed messages/s, beside the client of the other build', rate, drains.node, drains.other, NO_SLOWER],
  ].flatMap(([title, figure, own, peer, goal]) =>
    peer === undefined ? [] : [[title, figureCell(figure, own), figureCell(figure, peer), ratioCell(figure, own, peer, goal)]],
  );
  return table(['Our client on our servers', 'ours', 'baseline', 'ratio'], rows).join('\n');
}

/** @param results for each kind of work, the turns by the name of the contestant */
export function report(results, method, { senders, size, seconds, backlog, rate: perSecond, javaBroker, javaNamesrv }) {
  const faults = Object.entries(results).flatMap(([work, turnsByName]) =>
    Object.entries(turnsByName).flatMap(([name, turns]) => {
      const count = turns.reduce((sum, { errors = 0, missing = 0 }) => sum + errors + missing, 0);
      return count === 0 ? [] : [`${count} of ${name} in ${work}`];
    }),
  );
  return `# Servers and clients

${machine('SYNC_FLUSH')}, unless a row names another mode.

${methodText(method)}
A turn has ${senders} senders of ${size} bytes for ${seconds} s, or a backlog of ${whole(backlog)} messages. The time from send to listener is measured at ${perSecond}/s. Each server was started ${method.fewRounds} times. The ratios are those of our two processes.
Java broker \`${javaBroker}\`, name server \`${javaNamesrv}\`. Failed or missing messages: ${faults.join(', ') || 'none'}.

${serverTable({ ...titles, ours: contestants.ours.title, embedded: contestants.embedded.title }, serverRows(results))}

${clientTable(results)}
`;
}
