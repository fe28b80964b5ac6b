// Runs a correct program once, and records what its code observes. Rows and observations are named after the path of their step.
import { rowsOf } from '../../../src/database/sql/base/database-adapter.js';
import { isConflict } from '../../../src/supervision/driver-errors.js';
import { signal } from '../../kit/listening.js';
import { insert, type Begin, type OrdinaryCode, type Run } from '../database/ordinary-code.js';
import { PlannedError, type AttemptParts } from './attempt.js';
import { isWriting, LOCKS, textOf, type Block, type CorrectStep, type Leaf, type Lock } from './correct-programs.js';

/** What the concurrent calls of one program share. */
export interface Shared {
  /** The row of `locks` that calls lock. The counter of each kind of lock follows it. */
  readonly row: number;
  mutex: Promise<void>;
}

interface Parts extends Pick<AttemptParts, 'service' | 'library' | 'topic'> {
  readonly onHook: (id: string) => Promise<void>;
}

interface Place {
  readonly path: string;
  readonly run: Run;
  readonly nested?: Begin | undefined;
  /** The rows whose visibility at this place depends neither on timing nor on a snapshot. */
  readonly earlier: string[];
  readonly isInTransaction?: boolean;
  readonly isAmbient?: boolean;
  readonly isByHand?: boolean;
  /** Whether a parallel branch writes to the database. */
  readonly isBesideWriter?: boolean;
}

const CONFLICTS_MAX = 20;
const TENANT = `coalesce(current_setting('app.tenant', true), '')`;
const SETTINGS: Record<Block['setting'], (value: string) => Parameters<Run>[]> = {
  none: () => [],
  'SET LOCAL': (value) => [[`SET LOCAL app.tenant = '${value}'`]],
  set_config: (value) => [[`SELECT set_config('app.tenant', '${value}', true)`]],
  parameters: (value) => [[`SELECT set_config('app.tenant', $1, TRUE)`, [value]]],
};

const counterOf = ({ row }: Shared, lock: Lock) => row + 1 + LOCKS.indexOf(lock);
export const causesOf = (error: unknown): unknown[] =>
  error === undefined || error === null ? [] : [error, ...causesOf((error as Error).cause)];
/** mysql2 returns the rows together with their fields. */
const rowsIn = <Row>(result: unknown) => rowsOf<Row>(Array.isArray(result) && Array.isArray(result[0]) ? result[0] : result);

export class CorrectRun {
  readonly observed: Record<string, string> = {};
  /** A ticket counts if the row with its id has been committed. */
  readonly tickets = new Map<string, { readonly lock: Lock; readonly number: number }>();
  /** The paths of the failing blocks that were begun by hand and contain a send or hook. As in plain code, those may outlast the rollback. */
  readonly rollbacksByHand: string[] = [];
  /**
   * While a manual transaction waits for its own send or hook, the module also has to admit the statements of parallel code.
   * This is set if a write of that code may thus have entered a savepoint that is rolled back.
   */
  mayShareSavepoint = false;
  hasCaughtConflict = false;
  private readonly own: Begin = (work) => this.parts.service.database.transaction((tx) => work(this.code.runIn(tx), this.own));
  private readonly code: OrdinaryCode;
  private readonly isMySql: boolean;

  private readonly leaves: Record<Leaf, (place: Place, way: number) => PromiseLike<unknown>> = {
    write: (place, way) => this.write(place, way),
    send: async (place, way) =>
      this.parts.service.template.send(this.parts.topic, await this.write(place, way), way < 4 ? { shardingKey: `key${way}` } : {}),
    hook: async (place, way) => {
      const id = await this.write(place, way);
      // The plain program cannot have a hook in a transaction that `@Transactional()` has opened.
      if (place.isAmbient !== true) await this.parts.service.database.afterCommit(() => this.parts.onHook(id));
    },
    read: async (place) => this.observe(place, await place.run(this.reading(place))),
    'shared read': ({ run }) => run(`SELECT count FROM locks WHERE id = ${counterOf(this.shared, 'row')}`),
    'pool write': ({ path }, way) => this.write(this.onPool(path), way),
    'pool read': ({ path }, way) => this.leaves.read(this.onPool(path), way),
    'caught write': (place) => this.catching(place, place.run(insert('taken'))),
    'caught read': (place) => this.catching(place, place.run('SELECT id FROM missing')),
    serializable: (place) => this.code.serializable(async (run) => void (await run(insert(this.idAt(place))))),
  };

  constructor(
    private readonly parts: Parts,
    private readonly shared: Shared,
    readonly prefix: string,
  ) {
    this.code = parts.library.ordinary;
    this.isMySql = parts.library.adapter.dialect === 'mysql';
  }

  run(steps: readonly CorrectStep[]): Promise<void> {
    return this.sequence(steps, this.onPool('step'));
  }

  /** Reads here leave out the rows of an enclosing transaction. It is a documented limit that joined code sees them. */
  private onPool(path: string): Place {
    return { path, run: this.code.run, earlier: [] };
  }

  private async sequence(steps: readonly CorrectStep[], place: Place): Promise<void> {
    for (const [at, step] of steps.entries()) await this.step(step, { ...place, path: `${place.path}.${at}` });
  }

  private async step(step: CorrectStep, place: Place): Promise<unknown> {
    if (step.kind === 'parallel') return this.parallel(step.steps, place);
    if (step.kind === 'ticket') return this.ticket(step.lock, step.way, place);
    if (!('steps' in step)) return this.leaves[step.kind](place, step.way);
    const task = step.kind === 'batch' ? this.batch(step, place) : this.block(step, place);
    return step.end === 'commit' ? task : this.catching(place, task);
  }

  private async parallel(steps: readonly CorrectStep[], place: Place): Promise<void> {
    const branches = steps.map(async (step, at) => {
      const earlier = [...place.earlier];
      const isBesideWriter = place.isBesideWriter === true || isWriting(steps.filter((_, other) => other !== at));
      await this.step(step, { ...place, path: `${place.path}.${at}`, earlier, isBesideWriter });
      return earlier;
    });
    await Promise.allSettled(branches);
    place.earlier.push(...(await Promise.all(branches)).flat().filter((id) => !place.earlier.includes(id)));
  }

  private async catching({ path }: Place, task: PromiseLike<unknown>): Promise<void> {
    try {
      await task;
    } catch (error) {
      this.hasCaughtConflict ||= isConflict(error);
      const { name, code = '' } = error as Error & { code?: string };
      const reason = /sold out|duplicate|unique|missing/i.exec(causesOf(error).map(String).join())?.[0];
      this.observed[`${path} caught`] = `${name} ${code} ${reason ?? String(error)}`;
    }
  }

  private idAt({ path, earlier }: Place): string {
    earlier.push(this.prefix + path);
    return this.prefix + path;
  }

  private async write(place: Place, way: number): Promise<string> {
    const { inserts } = this.code;
    const id = this.idAt(place);
    await (place.isInTransaction === true ? place.run(insert(id)) : inserts[way % inserts.length]?.(id));
    return id;
  }

  private reading({ earlier }: Place): string {
    return `SELECT id, ${this.isMySql ? `''` : TENANT} AS tenant FROM writes WHERE id IN ('${['taken', ...earlier].join(`', '`)}')`;
  }

  private observe({ path }: Place, result: unknown): void {
    const rows = rowsIn<{ id: string; tenant: string }>(result);
    this.observed[`${path} rows`] = rows
      .map(({ id }) => id.replace(this.prefix, ''))
      .sort()
      .join();
    this.observed[`${path} setting`] = String(rows[0]?.tenant);
  }

  private begin(way: number): Begin {
    const { transactions, transactional } = this.code;
    if (way % 4 === 3) return this.own;
    return (way < 8 ? transactional : undefined) ?? (transactions[way % transactions.length] as Begin);
  }

  private async block({ kind, way, setting, end, lock, steps }: Block, outer: Place): Promise<void> {
    const begin = kind === 'savepoint' ? outer.nested : this.begin(way);
    const isAmbient = outer.isAmbient === true || begin === this.code.transactional;
    const isByHand = outer.isByHand === true || this.isByHand(begin);
    const earlier = kind === 'transaction' && outer.isInTransaction === true ? [] : outer.earlier;
    if (end !== 'commit') this.noteRollback(begin, steps, outer);
    await begin?.(async (run, nested) => {
      const place = { ...outer, run, nested, earlier, isAmbient, isByHand, isInTransaction: true };
      for (const statement of SETTINGS[setting](place.path)) await run(...statement);
      if (lock !== undefined) await this.drawInTransaction(lock, place);
      await this.sequence(steps, place);
      // A method that joins a `@Transactional()` caller has no savepoint, so a failed statement would end the caller's transaction too.
      if (end === 'duplicate' && outer.isAmbient !== true) await run(insert('taken'));
      if (end !== 'commit') throw new PlannedError('sold out');
    });
  }

  private isByHand(begin: Begin | undefined): boolean {
    return begin !== this.own && this.code.isByHand?.(begin) === true;
  }

  private noteRollback(begin: Begin | undefined, steps: readonly CorrectStep[], outer: Place): void {
    if (!/send|hook/.test(textOf(steps))) return;
    if (this.isByHand(begin)) this.rollbacksByHand.push(`${outer.path}.`);
    this.mayShareSavepoint ||= outer.isByHand === true && outer.isBesideWriter === true;
  }

  private async batch(step: Block, place: Place): Promise<void> {
    if (this.code.batch === undefined) return this.block(step, place);
    const texts = [insert(this.idAt(place)), step.end === 'commit' ? this.reading(place) : insert('taken')];
    const results = await this.code.batch([...SETTINGS[step.setting](place.path), ...texts.map((text): [string] => [text])]);
    this.observe(place, results.at(-1));
  }

  private async ticket(lock: Lock, way: number, place: Place): Promise<unknown> {
    if (lock === 'mutex') return this.drawWithMutex(place);
    if (lock === 'session') return this.drawInSession(way, place);
    // Gap locks exclude a rival by means of a deadlock, so correct code repeats the transaction.
    for (let tries = 1; ; tries += 1)
      try {
        return await this.begin(way)((run) => this.drawInTransaction(lock, { ...place, run }));
      } catch (error) {
        if (tries === CONFLICTS_MAX || !isConflict(error)) throw error;
      }
  }

  private async drawWithMutex(place: Place): Promise<void> {
    const [previous, released] = [this.shared.mutex, signal()];
    this.shared.mutex = released.fired;
    await previous;
    await this.draw('mutex', place).finally(() => this.parts.service.database.afterCompletion(() => released.fire()));
  }

  private drawInSession(way: number, place: Place): Promise<unknown> {
    const id = counterOf(this.shared, 'session');
    const [key, values] =
      way % 2 === 0 ? [this.isMySql ? `'${id}'` : id, []] : [this.isMySql ? '?' : '$1', [this.isMySql ? String(id) : id]];
    // Prisma cannot read a column of the type `void`.
    const [lock, unlock] = this.isMySql
      ? [`GET_LOCK(${key}, 120)`, `RELEASE_LOCK(${key})`]
      : [`pg_advisory_lock(${key})::text`, `pg_advisory_unlock(${key})`];
    return this.code.session(async (run) => {
      await run(`SELECT ${lock}`, values);
      await this.draw('session', place).finally(() => run(`SELECT ${unlock}`, values));
    });
  }

  private async drawInTransaction(lock: Lock, place: Place): Promise<void> {
    const { row } = this.shared;
    if (lock === 'row') await place.run(`SELECT id FROM locks WHERE id = ${row} FOR UPDATE`);
    if (lock === 'advisory') await place.run('SELECT pg_advisory_xact_lock($1)::text', [row]);
    if (lock !== 'gap') return this.draw(lock, place);
    const { length } = rowsIn(await place.run(`SELECT id FROM bookings WHERE room = ${row} FOR UPDATE`));
    await place.run(`INSERT INTO bookings (room) VALUES (${row})`);
    await this.keep(lock, length, place);
  }

  private async draw(lock: Lock, place: Place): Promise<void> {
    const id = counterOf(this.shared, lock);
    const number = Number(rowsIn<{ count: number }>(await place.run(`SELECT count FROM locks WHERE id = ${id}`))[0]?.count);
    await place.run(`UPDATE locks SET count = ${number + 1} WHERE id = ${id}`);
    await this.keep(lock, number, place);
  }

  private async keep(lock: Lock, number: number, place: Place): Promise<void> {
    const id = this.idAt(place);
    this.tickets.set(id, { lock, number });
    await place.run(insert(id));
  }
}
