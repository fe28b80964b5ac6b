// Runs correct programs with and without `@Idempotent`, alone and concurrently, and compares each call with the plain call that ran alone.
// With `transaction: false`, the decorator may cause no difference and no refusal.
// Only the tickets depend on timing. The plain program can draw them in any order, but it never repeats or skips a number.
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQListenerRegistry, type DeliveryReport } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import type { Library } from '../database/libraries.js';
import { insert } from '../database/ordinary-code.js';
import { execute, numbers, select, type Service } from '../database/service.js';
import type { World } from '../database/world.js';
import { correctPrograms, isRefusable, LOCKS, requestBeside, textOf, type CorrectStep, type Sample } from './correct-programs.js';
import { causesOf, CorrectRun, type Shared } from './correct-run.js';

const ROUNDS = [
  ['plain', 1],
  ['idempotent', 1],
  ['plain', 3],
  ['idempotent', 3],
  ['leased', 1],
  ['leased', 3],
] as const;
const ROWS_PER_ROUND = LOCKS.length + 1;
/** No failed delivery returns during the search. */
const BACKOFF_MS = 7_200_000;

interface Call {
  readonly steps: readonly CorrectStep[];
  readonly shared: Shared;
  /** The victim of a conflict has several. */
  readonly runs: CorrectRun[];
  readonly ended: ReturnType<typeof signal<void>>;
  error?: unknown;
}

interface Round {
  readonly listener: (typeof ROUNDS)[number][0];
  readonly calls: readonly Call[];
  readonly request: Call;
}

const refusalOf = ({ error }: Call) =>
  (causesOf(error) as Error[]).find(({ name }) => ['JoinRefusedError', 'InvalidInput'].includes(name))?.message;
const failureOf = ({ error }: Call) =>
  error === undefined ? [] : [`it failed with ${causesOf(error).map(String).join(' < ').replaceAll('\n', ' ')}`];
const pathsOf = ({ prefix }: CorrectRun, ids: readonly string[]) =>
  ids.flatMap((id) => (id.startsWith(prefix) ? [id.slice(prefix.length)] : [])).sort();
/** Concurrent plain calls can deadlock with each other, and no module repeats them, so their result then differs from that of a single call. */
const hasCaughtConflict = ({ runs }: Call) => runs.some((run) => run.hasCaughtConflict);
const mayOutlastRow = ({ rollbacksByHand }: CorrectRun, path: string) => rollbacksByHand.some((block) => path.startsWith(block));

function isExpectedRefusal(refusal: string, { steps, runs }: Call): boolean {
  if (isRefusable(steps) || runs.some((run) => run.rollbacksByHand.length > 0)) return true;
  return refusal.startsWith('a rollback to a savepoint could have undone') && runs.some((run) => run.mayShareSavepoint);
}

export class Differential {
  /** For each program, the message of its refusal, or undefined if it was not refused. */
  readonly refusals: (string | undefined)[] = [];
  private readonly calls: Call[] = [];
  private readonly effects = { rows: [] as string[], messages: [] as string[], hooks: [] as string[] };
  /** The messages and hooks that did not find their row. */
  private readonly early: string[] = [];
  private rounds = 0;
  /** Fires when the first call of the current round begins. */
  private begun = signal();
  private service!: Service;
  private renewListener!: () => Promise<unknown>;

  constructor(
    private readonly world: World,
    private readonly rival: Library,
    private readonly options: Sample,
  ) {}

  /** @returns the violations */
  async run(): Promise<string[]> {
    const { world, rival, effects } = this;
    await this.start();
    const cases = (await correctPrograms(world.dialect, this.options)).map((steps) => ({ steps, rounds: [] as Round[] }));
    for (const [at, { steps, rounds }] of cases.entries()) {
      // In MySQL, a listener keeps the strictest level that it has needed. Some programs get a new listener, and some change the level of an old one.
      if (world.dialect === 'mysql' && at > 0 && at % 2 === 0) await this.renewListener();
      for (const [listener, count] of ROUNDS) rounds.push(await this.round(steps, listener, count));
    }
    await this.service.outboxSent();
    const { length } = await world.testing.published(world.nextTopic);
    await eventually(() => effects.messages.length >= length);
    await this.service.app.close();
    effects.rows = (await select<{ id: string }>(rival, 'SELECT id FROM writes')).map(({ id }) => id);
    const held = world.dialect === 'postgres' ? await world.count(`pg_locks WHERE locktype = 'advisory'`) : 0;
    const violations = cases.flatMap(({ steps, rounds }, at) => {
      const faults = [...new Set(this.judge(rounds))];
      return faults.length === 0 ? [] : [`seed ${this.options.seed}, program ${at}: ${faults.join('\n')}\n${textOf(steps)}`];
    });
    return held === 0 ? violations : [...violations, `${held} advisory locks are still held`];
  }

  private async start(): Promise<void> {
    const { world, rival, options } = this;
    const counters = numbers(options.count * ROUNDS.length * ROWS_PER_ROUND).map((id) => `(${id}, 0)`);
    const deletes = ['writes', 'locks', 'bookings'].map((table) => `DELETE FROM ${table}`);
    // InnoDB may lock the gap before a duplicate key, and the fence keeps the rows of the programs out of that gap.
    await execute(rival, ...deletes, insert('fence'), insert('taken'), `INSERT INTO locks VALUES ${counters.join()}`);
    const ended = ({ context, error }: DeliveryReport) => {
      const call = this.calls[Number(context.getMessage().body)];
      if (call === undefined) return;
      call.error = error;
      call.ended.fire();
    };
    this.service = await world.start({ rocketmq: { observers: [{ ended }] } });
    const registry = this.service.app.get(RocketMQListenerRegistry);
    const named = (id: string) => ({ id, group: `${world.topic}-${id}`, consumeFrom: 'first' as const, retry: { backoff: [BACKOFF_MS] } });
    const listener = (tag: string) => ({ ...named(tag), topic: world.topic, selector: { tag }, handler: (at: number) => this.runCall(at) });
    await registry.register(listener('plain'));
    await registry.register({ ...listener('leased'), idempotent: { transaction: false } });
    const addIdempotent = () => registry.register({ ...listener('idempotent'), idempotent: {} });
    this.renewListener = () => registry.unregister('idempotent').then(addIdempotent);
    await addIdempotent();
    await registry.register({ ...named('next'), topic: world.nextTopic, handler: (id: string) => this.receive('messages', id) });
  }

  private async receive(kind: 'messages' | 'hooks', id: string): Promise<void> {
    if ((await select(this.rival, `SELECT id FROM writes WHERE id = '${id}'`)).length === 0) this.early.push(id);
    this.effects[kind].push(id);
  }

  private runCall(at: number): Promise<void> {
    const { world, service } = this;
    const { steps, shared, runs } = this.calls[at] as Call;
    const parts = { service, library: world.library, topic: world.nextTopic, onHook: (id: string) => this.receive('hooks', id) };
    const run = new CorrectRun(parts, shared, `${at}/${runs.length}/`);
    runs.push(run);
    this.begun.fire();
    return run.run(steps);
  }

  private async round(program: readonly CorrectStep[], listener: Round['listener'], count: number): Promise<Round> {
    const shared = { row: this.rounds++ * ROWS_PER_ROUND, mutex: Promise.resolve() };
    const callOf = (steps: readonly CorrectStep[]): Call => ({ steps, shared, runs: [], ended: signal() });
    const calls = numbers(count).map(() => callOf(program));
    const request = callOf(count === 1 ? [] : requestBeside([...program, ...program]));
    const first = this.calls.length;
    this.calls.push(...calls, request);
    this.begun = signal();
    const ended = Promise.all(calls.map((call) => call.ended.fired));
    const requested = Promise.race([this.begun.fired, ended])
      .then(() => this.runCall(first + count))
      .catch((error: unknown) => (request.error = error));
    await this.service.template.sendBatch(
      `${this.world.topic}:${listener}`,
      numbers(count).map((at) => first + at),
    );
    await Promise.all([ended, requested]);
    return { listener, calls, request };
  }

  private judge(rounds: readonly Round[]): string[] {
    const plain = rounds[0]?.calls[0] as Call;
    const refusals = rounds.flatMap(({ calls }) => calls.flatMap((call) => refusalOf(call) ?? []));
    this.refusals.push(refusals[0]);
    const unexpected = refusals.filter((refusal) => !isExpectedRefusal(refusal, plain));
    if (unexpected.length > 0) return unexpected.map((refusal) => `it was refused unexpectedly: ${refusal}`);
    // `database.transaction` can refuse code without the decorator too, which leaves nothing to compare with.
    if (refusalOf(plain) !== undefined) return [];
    if (plain.error !== undefined) return failureOf(plain).map((fault) => `1 plain: ${fault}`);
    const changes = this.changesByLease(rounds, plain);
    if (changes.length > 0) return changes;
    const expected = this.resultOf(plain.runs[0] as CorrectRun, false);
    return rounds.flatMap(({ listener, calls, request }) =>
      [
        ...calls
          .filter((call) => listener === 'idempotent' || !hasCaughtConflict(call))
          .flatMap((call) => this.compare(call, expected, listener === 'idempotent')),
        ...failureOf(request).map((fault) => `a request ran beside it, and ${fault}`),
        ...this.checkTickets([...calls, request]),
      ].map((fault) => `${calls.length} ${listener}: ${fault}`),
    );
  }

  /** Unlike `compare`, this also requires the sends and hooks that plain code keeps after a rollback of their rows. */
  private changesByLease(rounds: readonly Round[], plain: Call): string[] {
    const summaryOf = (call: Call) =>
      JSON.stringify([refusalOf(call), call.runs.map((run) => Object.values(this.effects).map((ids) => pathsOf(run, ids)))]);
    const expected = summaryOf(plain);
    return rounds
      .flatMap(({ listener, calls }) => (listener === 'leased' ? calls : []))
      .filter((call) => !hasCaughtConflict(call) && summaryOf(call) !== expected)
      .map((call) => `transaction: false gave ${summaryOf(call)} instead of ${expected}`);
  }

  /** Each send and hook has a row. The decorator must undo them with that row, whereas plain code keeps them. */
  private resultOf(run: CorrectRun, isIdempotent: boolean): Partial<Record<string, string>> {
    const rows = pathsOf(run, this.effects.rows);
    const kept = (ids: string[]) =>
      pathsOf(run, ids)
        .filter((path) => (isIdempotent && !mayOutlastRow(run, path)) || rows.includes(path))
        .join();
    return { ...run.observed, rows: rows.join(), messages: kept(this.effects.messages), hooks: kept(this.effects.hooks) };
  }

  private compare(call: Call, expected: Partial<Record<string, string>>, isIdempotent: boolean): string[] {
    const committed = call.error === undefined ? call.runs.at(-1) : undefined;
    const left = call.runs.flatMap((run) => (run === committed ? [] : pathsOf(run, Object.values(this.effects).flat())));
    const faults = left.length === 0 ? [] : [`a failed run has left ${left.join()}`];
    if (call.runs.length === 0) faults.push('it never ran');
    if (committed === undefined) return refusalOf(call) === undefined ? [...faults, ...failureOf(call)] : faults;
    const result = this.resultOf(committed, isIdempotent);
    for (const key of Object.keys({ ...expected, ...result }))
      if (result[key] !== expected[key]) faults.push(`${key}: [${result[key]}] instead of [${expected[key]}]`);
    const early = isIdempotent ? pathsOf(committed, this.early).filter((path) => !mayOutlastRow(committed, path)) : [];
    return [...faults, ...early.map((path) => `${path} has overtaken its row`)];
  }

  private checkTickets(calls: readonly Call[]): string[] {
    const tickets = calls.flatMap(({ runs }) => runs.flatMap((run) => [...run.tickets])).filter(([id]) => this.effects.rows.includes(id));
    return LOCKS.flatMap((kind) => {
      const drawn = tickets.flatMap(([, { lock, number }]) => (lock === kind ? [number] : [])).sort((a, b) => a - b);
      return drawn.every((number, at) => number === at) ? [] : [`the ${kind} lock gave the tickets ${drawn.join()}`];
    });
  }
}
