// How the benchmarks behind the chart warm up their contestants and give them turns. README.md gives the reasons.
import assert from 'node:assert/strict';
import { usual } from './contestants.mjs';
import { warmUp } from './processes.mjs';

/** Without this flag, V8 shrinks the heap of a process that waits for its turn, and may discard its optimised code. */
export const V8_FLAGS = ['--no-memory-reducer'];
export const serverOptions = { ...usual, v8Flags: V8_FLAGS };

const text = { type: 'string' };
/** The options of `parseArgs` that all of these benchmarks accept. */
export const methodFlags = { rounds: text, 'warm-up': text, other: text, quick: { type: 'boolean', default: false } };

/**
 * @param defaults the benchmark's `rounds` and `warmUpTurns`
 * @returns the same after the flags, with `fewRounds` for the figures that the chart does not show
 */
export function methodOf(flags, defaults) {
  const rounds = Number(flags.rounds ?? (flags.quick ? 2 : defaults.rounds));
  const warmUpTurns = Number(flags['warm-up'] ?? (flags.quick ? 0 : defaults.warmUpTurns));
  assert(rounds > 0 && rounds % 2 === 0, '--rounds must be a positive even number, because the order of the turns reverses');
  assert(Number.isInteger(warmUpTurns) && warmUpTurns >= 0, '--warm-up must be a number of turns');
  assert(flags.save === undefined || (!flags.quick && warmUpTurns > 0), '--save needs a warm-up, and cannot be combined with --quick');
  return { rounds, fewRounds: 2 * Math.ceil(rounds / 12), warmUpTurns };
}

export const methodText = ({ rounds, fewRounds, warmUpTurns }, whereFew = 'under loads that the chart does not show') =>
  `After a warm-up of at least ${warmUpTurns} ${warmUpTurns === 1 ? 'turn' : 'turns'}, each contestant had ${rounds} turns` +
  (fewRounds === rounds ? '. ' : `, or ${fewRounds} ${whereFew}. `) +
  `All contestants on Node ran with \`${V8_FLAGS.join(' ')}\`.`;

export const announce = (news) => console.error(`${Math.round(process.uptime())} s: ${news}`);

/**
 * Gives each contestant the turns of the warm-up, and repeats them for as long as a JVM among its `pids` is still compiling.
 * @param turn loads one contestant
 */
export async function warmUpAll(contestants, { warmUpTurns }, turn) {
  if (warmUpTurns === 0) return;
  for (const contestant of contestants) {
    announce(`warming up ${contestant.name}`);
    await warmUp(contestant.pids ?? [], async () => {
      for (let count = 0; count < warmUpTurns; count++) await turn(contestant);
    });
  }
}

/**
 * Gives each contestant one turn in each round, in an order that reverses. An extra round comes first and does not count.
 * @param turn loads one contestant, and returns the totals of that turn, including its `count` and `seconds`
 * @param uncountedTurn replaces `turn` in the extra round
 * @returns the turns of each contestant, by its name
 */
export async function inRotation(contestants, rounds, turn, uncountedTurn = turn) {
  const turns = Object.fromEntries(contestants.map(({ name }) => [name, []]));
  for (let round = 0; round <= rounds; round++) {
    const rates = [];
    for (const contestant of round % 2 === 0 ? contestants : contestants.toReversed()) {
      const totals = await (round > 0 ? turn : uncountedTurn)(contestant);
      if (round > 0) turns[contestant.name].push(totals);
      rates.push(`${contestant.name} ${Math.round(totals.count / totals.seconds)}/s`);
    }
    announce(`round ${round} of ${rounds}: ${rates.sort().join(', ')}`);
  }
  return turns;
}
