// The figures at the top of results.md. They are read from the saved sections, so they cannot disagree with them.
import { table } from '../kit/report.mjs';
import { figureIn, numberOf } from './tables.mjs';

const APACHE = 'Apache 5.5.1';
// A place is the first cells of a row and the title of a column. The first place is ours, and the others are setups of the peer.
const inColumns = (section, column) => (row) => ({
  section,
  peerName: APACHE,
  places: [
    [[row], column],
    [[row], APACHE],
  ],
});
const servers = inColumns('Servers and clients', 'ours, two processes');
const reads = inColumns('Backlog and filters', 'ours');
const grpc = inColumns('gRPC', 'ours');
const nest = (ours, peerName) => ({ section: 'Nest applications', peerName, places: [ours, peerName].map((row) => [[row], 'messages/s']) });
const chain = (ours, ...peers) => ({
  section: 'Chains of transactions',
  peerName: peers[0],
  places: [ours, ...peers].map((row) => [[row], 'Chains/s at full load']),
});

const headlines = [
  ['Remoting: sends/s', 'higher', servers('Sends/s, SYNC_FLUSH')],
  ['Remoting: server CPU µs per send', 'lower', servers('… server CPU µs for a send')],
  ['Remoting: messages/s from a dense backlog', 'higher', reads('Backlog to a push consumer, messages/s')],
  ['Remoting: messages/s from a scattered backlog', 'higher', reads('One message in ten, messages/s')],
  ['Remoting: median ms from send to listener', 'lower', servers('From send to listener, p50 ms')],
  ['gRPC: messages/s', 'higher', grpc('messages a second')],
  ['gRPC: server CPU µs per message', 'lower', grpc('server CPU, µs a message')],
  ['Nest to Nest: messages/s, beside RabbitMQ', 'higher', nest('ours with SYNC_FLUSH and `message` mode', '@golevelup/nestjs-rabbitmq')],
  ['Nest to Nest: messages/s, beside BullMQ', 'higher', nest('ours in `message` mode', '@nestjs/bullmq')],
  ['Chains of transactions/s, single listeners', 'higher', chain('ours', 'graphile-worker')],
  ['Chains of transactions/s, batch listeners', 'higher', chain('ours, batch listeners', 'pg-boss', 'pg-boss without NOTIFY')],
  ['Idle servers: resident MiB', 'lower', servers('Resident MiB idle')],
];

/** @param sections the text of each section by its heading. A figure that a partial run has left out gets no row. */
export function summaryOf(sections) {
  return headlines.flatMap(([title, better, { section, peerName, places }]) => {
    const text = sections.get(section) ?? '';
    const [ours, ...setups] = places.map((place) => figureIn(text, ...place));
    if (ours === undefined || setups.includes(undefined)) return [];
    const peer = setups.sort((a, b) => numberOf(a) - numberOf(b)).at(better === 'higher' ? -1 : 0);
    const [, version] = /^Version (\S+),/m.exec(text);
    return [{ title, better, section, ours, peer, peerName, version }];
  });
}

export function summaryTable(summary) {
  const rows = summary.map(({ title, section, ours, peer, peerName, version }) => [
    `[${title}](#${section.toLowerCase().replaceAll(' ', '-')})`,
    ours,
    `${peer} (${peerName})`,
    version,
  ]);
  return table(['', 'Ours', 'Peer', 'Our version'], rows).join('\n');
}
