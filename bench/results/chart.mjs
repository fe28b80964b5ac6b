// Draws the summary as pairs of bars. The units differ, so each pair has its own scale, which starts at zero.
import { numberOf } from './tables.mjs';

const MARGIN = 16;
const PANEL = { width: 440, height: 78 };
const BAR = { length: 210, height: 16, step: 20 };
const COLUMNS = 2;

function panel({ title, better, ours, peer, peerName, version }, at) {
  const bars = [
    { figure: ours, name: `ours ${version}`, color: '#0969da' },
    { figure: peer, name: peerName, color: '#afb8c1' },
  ];
  const values = bars.map(({ figure }) => numberOf(figure));
  const shapes = bars.flatMap(({ figure, name, color }, line) => {
    const length = Math.round((BAR.length * values[line]) / Math.max(...values));
    const top = (line + 1) * BAR.step;
    return [
      `<rect y="${top}" width="${length}" height="${BAR.height}" fill="${color}"/>`,
      `<text x="${length + 6}" y="${top + 12}">${figure} <tspan fill="#59636e">${name}</tspan></text>`,
    ];
  });
  return [
    `<g transform="translate(${MARGIN + (at % COLUMNS) * PANEL.width} ${MARGIN + Math.floor(at / COLUMNS) * PANEL.height})">`,
    `<text y="12"><tspan font-weight="bold">${title}</tspan> (${better} is better)</text>`,
    ...shapes,
    '</g>',
  ];
}

export function chartOf(summary) {
  const [width, height] = [2 * MARGIN + COLUMNS * PANEL.width, MARGIN + Math.ceil(summary.length / COLUMNS) * PANEL.height];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="12">`,
    // An opaque background keeps the text readable on a dark page.
    '<rect width="100%" height="100%" fill="#fff"/>',
    ...summary.flatMap(panel),
    '</svg>\n',
  ].join('\n');
}
