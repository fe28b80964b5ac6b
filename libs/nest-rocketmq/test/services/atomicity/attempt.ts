// Runs one attempt of a generated program, and records what the application code was told.
import { rowsOf } from '../../../src/database/sql/base/database-adapter.js';
import { signal } from '../../kit/listening.js';
import type { Library } from '../database/libraries.js';
import type { Service } from '../database/service.js';
import { insert, type Run } from '../database/ordinary-code.js';
import type { Fault, Step } from './programs.js';

export interface AttemptParts {
  readonly service: Service;
  readonly library: Library;
  /** Has a pool of its own, for the other sessions that cause the faults. */
  readonly rival: Library;
  readonly topic: string;
  /** If false, the attempt leaves out the ways of writing that do not join. */
  readonly joinTransactions: boolean;
}

interface Place {
  /** Runs a statement in the innermost transaction. */
  readonly run: Run;
  /** Records an effect that the code has seen succeed. */
  readonly record: (id: string) => void;
  /** Set inside a library's transaction, whose rollback does not undo the effects of other connections. */
  readonly recordOnPool?: Place['record'];
  /** Set inside a transaction that was begun by hand, to which the statements on the transaction object do not belong either. */
  readonly recordOnRoot?: Place['record'];
  readonly isInSavepoint: boolean;
  /** Whether any of the enclosing transactions was begun by hand. */
  readonly isInManual?: boolean;
}

interface Faults {
  readonly areOn: boolean;
  readonly canWait: boolean;
  readonly row: number;
  /** Whether an earlier attempt was refused because of a stall. */
  readonly followsStall: boolean;
}

const STALL = /a statement waited \d+ ms for an inner transaction/;
const ignore = () => undefined;

export class Attempt {
  /** Why the attempt must not commit. */
  doom: string | undefined;
  /**
   * A transaction that begins before the first statement of a manual transaction seems to run beside it, and waits for its end. If it
   * actually runs inside that transaction, both stall, and the module refuses the attempt. Later attempts run such branches in sequence.
   */
  hasStalled = false;
  /** Fires when the attempt waits for something that only a timeout ends. */
  readonly stuck = signal();
  /** Lets a stuck attempt go on. */
  readonly released = signal();
  /** The rows and messages that must exist if this attempt has committed. */
  readonly effects: string[] = [];
  private readonly tasks: Promise<unknown>[] = [];
  private count = 0;
  private hasWaited = false;
  private transaction: unknown;

  /** @param name the number of the program and that of the attempt */
  constructor(
    private readonly parts: AttemptParts,
    readonly name: string,
    private readonly faults: Faults,
  ) {}

  async run(steps: readonly Step[]): Promise<void> {
    const { service, library } = this.parts;
    const record = (id: string) => this.effects.push(id);
    this.transaction = service.database.current();
    const place = { run: (text: string) => library.write(this.transaction, text), record, isInSavepoint: false };
    await this.track(this.dooming('the method threw', this.sequence(steps, place)));
    // The timeout of the listener has ended with its method.
    this.released.fire();
  }

  /** Resolves when all code of the attempt has ended, including what it did not await. */
  async ended(): Promise<void> {
    while (this.tasks.length > 0) await Promise.allSettled(this.tasks.splice(0));
  }

  private track<T>(task: Promise<T>): Promise<T> {
    this.tasks.push(task.catch(ignore));
    return task;
  }

  private async dooming(reason: string, task: PromiseLike<unknown>): Promise<void> {
    try {
      await task;
    } catch (error) {
      this.doom ??= reason;
      throw error;
    }
  }

  private async sequence(steps: readonly Step[], place: Place): Promise<void> {
    for (const step of steps) await this.step(step, place);
  }

  private async step(step: Step, place: Place): Promise<unknown> {
    switch (step.kind) {
      case 'write':
        return this.write(step.way, place);
      case 'send':
        return this.send(place);
      case 'fault':
        return this.faults.areOn ? this.fault(step.fault, place) : undefined;
      case 'transaction':
        return this.join(step.way, step.steps, place).catch((error: unknown) => this.noteStall(error));
      case 'savepoint':
        return this.savepoint(step.steps, place);
      case 'caught':
        return this.sequence(step.steps, place).catch(ignore);
      case 'not awaited':
        return place.isInSavepoint ? undefined : void this.track(this.sequence(step.steps, place));
      case 'parallel':
        return this.parallel(step.steps, place);
    }
  }

  private async parallel(steps: readonly Step[], place: Place): Promise<unknown> {
    if (this.faults.followsStall && place.isInManual === true) return this.sequence(steps, place);
    const branches = steps.map((branch) => this.track(this.step(branch, place)));
    // Code that outlives a savepoint, or a connection that it has given back, is a mistake that no transaction can repair.
    if (place.isInSavepoint) await Promise.allSettled(branches);
    return Promise.all(branches);
  }

  private noteStall(error: unknown): never {
    this.hasStalled ||= STALL.test(String(error));
    if (this.hasStalled) this.doom ??= 'it was refused';
    throw error;
  }

  private nextId(kind: string): string {
    return `${this.name}/${kind}${(this.count += 1)}`;
  }

  private async write(way: number, { run, record, recordOnPool = record }: Place): Promise<void> {
    const { library, joinTransactions } = this.parts;
    const ways = [(id: string) => run(insert(id)), ...(joinTransactions ? library.ordinary.inserts : [])];
    const id = this.nextId('row');
    await ways[way % ways.length]?.(id);
    (way % ways.length === 0 ? record : recordOnPool)(id);
  }

  private async send({ record, recordOnRoot = record }: Place): Promise<void> {
    const id = this.nextId('message');
    await this.parts.service.outbox.add(this.transaction, this.parts.topic, id, { shardingKey: this.name });
    recordOnRoot(id);
  }

  private async join(way: number, steps: readonly Step[], place: Place): Promise<void> {
    const { service, library, joinTransactions } = this.parts;
    const own = (work: (run: Run) => Promise<void>) => service.database.transaction((tx) => work((text) => library.write(tx, text)));
    const ways = [own, ...(joinTransactions ? library.ordinary.transactions : [])];
    const begin = ways[way % ways.length] ?? own;
    const effects: string[] = [];
    const { record, recordOnPool = record, recordOnRoot = record, isInManual = false } = place;
    const apart = begin !== own && {
      recordOnPool,
      ...(library.ordinary.isByHand?.(begin) === true && { recordOnRoot, isInManual: true }),
    };
    await begin((run) => this.sequence(steps, { run, record: (id) => effects.push(id), isInSavepoint: true, isInManual, ...apart }));
    effects.forEach(recordOnPool);
  }

  private async savepoint(steps: readonly Step[], place: Place): Promise<void> {
    const { savepoint } = this.parts.library.ordinary;
    if (savepoint === undefined || place.isInSavepoint) return this.sequence(steps, place);
    const effects: string[] = [];
    await savepoint(this.transaction, (run) => this.sequence(steps, { run, record: (id) => effects.push(id), isInSavepoint: true })).then(
      () => effects.forEach(place.record),
      (error: unknown) => (this.faults.areOn ? undefined : Promise.reject(error as Error)),
    );
  }

  private async fault(fault: Fault, place: Place): Promise<unknown> {
    if (fault === 'throw') throw new PlannedError();
    if (fault === 'duplicate') return place.run(insert('taken'));
    if (this.hasWaited) return undefined;
    this.hasWaited = true;
    // The joined transaction keeps the outer one open, even when a failed `Promise.all` no longer waits for this branch.
    return this.parts.service.database
      .transaction(() => Promise.resolve(this.waitingFault(fault, place)).catch((error: unknown) => ({ error })))
      .then((result) => (result instanceof Object && 'error' in result ? Promise.reject(result.error as Error) : undefined));
  }

  private async waitingFault(fault: Fault, place: Place): Promise<unknown> {
    if (fault === 'deadlock') return this.deadlock(place);
    if (fault === 'cut connection') return this.cut();
    if (fault === 'driver timeout') return this.driverTimeout(place);
    if (!this.faults.canWait) return undefined;
    if (fault === 'blocked') return this.whileLocked(() => Promise.all([place.run(this.lock(1)), this.getStuck()]).then(ignore));
    return this.getStuck();
  }

  private getStuck(): Promise<void> {
    this.stuck.fire();
    return this.released.fired;
  }

  private lock(offset: number): string {
    return `UPDATE locks SET count = count + 1 WHERE id = ${2 * this.faults.row + offset}`;
  }

  /** Runs the work while another session holds the second row, and then runs `next` in that session. */
  private async whileLocked<T>(work: () => Promise<T>, next: (run: Run) => Promise<unknown> = () => this.released.fired): Promise<T> {
    const { rival } = this.parts;
    const locked = signal();
    const holding = rival.adapter.transaction(async (tx) => {
      const run = (text: string) => rival.write(tx, text);
      // InnoDB ends the transaction that has written less, and PostgreSQL the one that checks first.
      if (rival.adapter.dialect === 'mysql') await run(`INSERT INTO ballast VALUES ${Array<string>(100).fill('(1)').join()}`);
      else await run(`SET LOCAL deadlock_timeout = '500ms'`);
      await run(this.lock(1));
      locked.fire();
      await next(run);
      throw new PlannedError();
    });
    await Promise.race([locked.fired, this.track(holding)]);
    return work();
  }

  private async deadlock(place: Place): Promise<unknown> {
    const isMySql = this.parts.rival.adapter.dialect === 'mysql';
    if (!isMySql) await place.run(`SET LOCAL deadlock_timeout = '50ms'`);
    await place.run(this.lock(0));
    const second = () => (isMySql ? this.dooming('it lost a deadlock', place.run(this.lock(1))) : place.run(this.lock(1)));
    return this.whileLocked(
      () =>
        Promise.allSettled([second(), this.write(0, place)]).then(
          ([first]) => first.status === 'rejected' && Promise.reject(first.reason as Error),
        ),
      async (run) => run(this.lock(0)),
    );
  }

  private async cut(): Promise<void> {
    const { rival, library } = this.parts;
    const isMySql = rival.adapter.dialect === 'mysql';
    const read = `SELECT ${isMySql ? 'CONNECTION_ID()' : 'pg_backend_pid()'} AS id`;
    const id = String(rowsOf<{ id: unknown }>(await library.adapter.query(this.transaction, read, []))[0]?.id);
    await rival.adapter.transaction(async (tx) => rival.write(tx, isMySql ? `KILL ${id}` : `SELECT pg_terminate_backend(${id}, 60000)`));
    this.doom ??= 'its connection was cut';
  }

  /** The option `query_timeout` of `pg`, which also applies to a ROLLBACK that waits behind the blocked statement. */
  private async driverTimeout(place: Place): Promise<void> {
    const client = (await this.parts.library.ordinary.pgClient?.(this.transaction)) as { connectionParameters?: object } | undefined;
    const { connectionParameters } = client ?? {};
    if (connectionParameters === undefined) return;
    await this.whileLocked(async () => {
      Object.assign(connectionParameters, { query_timeout: 50 });
      void this.track(this.released.fired.then(() => Object.assign(connectionParameters, { query_timeout: undefined })));
      await this.dooming('a statement timed out in the driver', place.run(this.lock(1)));
    });
  }
}

export class PlannedError extends Error {}
