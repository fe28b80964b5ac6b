// The CPU time that the command `rocketmq` needs to start, compared with another build. Every command loads what `--version` loads.
// Usage: node bench/cli/command-start.mjs --other <built clone> [--rounds 20] [--quick]
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { root, titles } from '../kit/contestants.mjs';
import { perItem, serverTable } from '../kit/figures.mjs';
import { inRotation, methodFlags, methodOf } from '../kit/method.mjs';
import { hardware } from '../kit/report.mjs';

const { values } = parseArgs({ options: methodFlags });
assert(values.other !== undefined, '--other must name a built clone');
const { rounds } = methodOf(values, { rounds: 20, warmUpTurns: 0 });
const STARTS = 3;

/** The fields `cutime` and `cstime` of proc(5), which count in hundredths of a second. */
function childrenCpuMs() {
  const [user, system] = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(13, 15);
  return 10 * (Number(user) + Number(system));
}

function turn({ args }) {
  const [beforeMs, sinceMs] = [childrenCpuMs(), performance.now()];
  // Variables such as NODE_EXTRA_CA_CERTS would add their own time.
  for (let at = 0; at < STARTS; at += 1) execFileSync(process.execPath, args, { env: { HOME: process.env.HOME } });
  return { count: STARTS, seconds: (performance.now() - sinceMs) / 1000, cpuMs: childrenCpuMs() - beforeMs };
}

const commandOf = (clone) => [join(clone, 'apps/console/dist/cli/main.js'), '--version'];
const sides = [
  { name: 'ours', args: commandOf(root) },
  { name: 'other', args: commandOf(values.other) },
  { name: 'node', args: ['--eval', '0'] },
];
const rows = [['ms of CPU time', await inRotation(sides, rounds, turn), perItem('cpuMs')]];
console.log(['# Start of a command', `${hardware()}.`, serverTable({ ...titles, node: 'Node alone' }, rows)].join('\n\n'));
