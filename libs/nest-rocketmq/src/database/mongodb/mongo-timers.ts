import {
  checkTimers,
  KEY_FIELD,
  type DueEntry,
  type DueRange,
  type Move,
  type TimerRow,
  type TimerRows,
  type TimerStore,
} from '../timers/timer-store.js';
import type { TimerPlace } from '../outbox/joined-sends.js';
import type { Collection, Document, Session } from './driver.js';
import { TransactionConflictError } from './mongo-errors.js';
import { assertInTransaction, type MongoOutbox } from './mongo-outbox.js';
import type { MongoRunner } from './mongo-runner.js';
import type { MongoTransaction } from './mongo-transaction.js';

/** A document without content only holds the lock on its name. */
export type TimerDocument = { readonly _id: string } & Partial<Omit<TimerRow, 'name'>>;

/** The module's own transactions must not queue behind the application's SERIALIZABLE ones. */
const PLAIN = { isolationLevel: 'READ COMMITTED' } as const;
const LAST_CHARACTER = '\u{10FFFF}';

const partOf = (text: unknown, separator: string, at: number) => ({ $arrayElemAt: [{ $split: [text, separator] }, at] });
const KEY_TOKEN = partOf({ $ifNull: [partOf('$content', KEY_FIELD, 1), ''] }, '"', 0);

const stagesFor = ({ prefix, shiftMs }: NonNullable<TimerStore['share']>): Document[] => [
  { $match: { _id: { $gte: prefix, $lt: prefix + LAST_CHARACTER } } },
  { $project: { dueAt: { $subtract: ['$dueAt', shiftMs] } } },
];

const rowsOf = (documents: readonly (TimerDocument | null | undefined)[]): TimerRow[] =>
  documents.flatMap((one) =>
    one?.content === undefined ? [] : { name: one._id, dueAt: one.dueAt ?? null, content: one.content, body: one.body as Buffer },
  );

/** The named timers in MongoDB. Their operations join a transaction as those of the application do. */
export class MongoTimers implements TimerStore {
  isRequired = false;
  obstacle: string | undefined;
  share: TimerStore['share'];

  constructor(
    private readonly runner: MongoRunner,
    private readonly timers: Collection<TimerDocument>,
    private readonly outbox: MongoOutbox,
  ) {}

  inspect(checkIndex: () => Promise<void>): Promise<void> {
    return checkTimers(this, async () => {
      const { obstacle } = this.runner.server;
      if (obstacle !== undefined) throw new Error(obstacle);
      await checkIndex();
      this.outbox.timers = { coll: this.timers.collectionName, stages: this.share === undefined ? [] : stagesFor(this.share) };
    });
  }

  rowsIn(place: TimerPlace): TimerRows {
    const given = 'client' in place ? place.client : place.followed.client;
    const { managed } = this.runner;
    // The rollback of an inner transaction concerns only the writes on its own session.
    const session = (managed !== undefined && managed.client === given && managed.level.session) || given;
    assertInTransaction(session, 'a timer');
    // A session cannot run two operations at once.
    return this.rowsOn(session as Session, 'followed' in place ? (step) => place.followed.inTurn(step) : undefined);
  }

  transact<T>(work: (rows: TimerRows) => Promise<T>): Promise<T> {
    const { runner } = this;
    return runner.outside(() => runner.repeat(({ client }) => work(this.rowsOn(client)), PLAIN));
  }

  due({ after, until, limit, keyTokens }: DueRange): Promise<DueEntry[]> {
    const $or = [{ dueAt: after.dueAt, _id: { $gt: after.name } }, { dueAt: { $gt: after.dueAt, $lte: until } }];
    const $project = { _id: 0, name: '$_id', dueAt: 1, size: { $binarySize: '$body' } };
    const hasKey = keyTokens && { $expr: { $in: [KEY_TOKEN, { $literal: keyTokens }] } };
    const pipeline = [{ $match: { $or, ...hasKey } }, { $sort: { dueAt: 1, _id: 1 } }, { $limit: limit }, { $project }];
    return this.runner.server.run((options) => this.timers.aggregate<DueEntry>(pipeline, { ...options, batchSize: limit + 1 }).toArray());
  }

  /** MongoDB cannot skip a locked document, and fails the whole transaction instead. The halves are tried until that document is alone. */
  async move(names: readonly string[], nowMs: number, work: (move: Move) => Promise<number>): Promise<number> {
    const { runner, timers, outbox } = this;
    const attempt = async (transaction: MongoTransaction) => {
      const { client: session } = transaction;
      const filter = { _id: { $in: names }, dueAt: { $lte: nowMs } };
      const found = await timers.find(filter, { session, hint: '_id_', sort: { dueAt: 1, _id: 1 }, batchSize: names.length + 1 }).toArray();
      return work({
        ...this.rowsOn(session),
        due: rowsOf(found),
        waitingRanges: (scope, keys) => outbox.waitingRanges(scope, keys),
        enqueue: (messages) => Promise.resolve(transaction.add(session, messages)),
      });
    };
    try {
      return await runner.outside(() => runner.run(attempt, PLAIN));
    } catch (error) {
      if (!(error instanceof TransactionConflictError) || !(await runner.server.responds())) throw error;
      if (names.length === 1) return 0;
      const half = Math.ceil(names.length / 2);
      return (await this.move(names.slice(0, half), nowMs, work)) + (await this.move(names.slice(half), nowMs, work));
    }
  }

  private rowsOn(session: Session, inTurn = <T>(step: () => Promise<T>) => step()): TimerRows {
    const { timers } = this;
    const options: Document = { session, readPreference: 'primary' };
    const get = async (_id: string) => rowsOf([await timers.findOne({ _id }, options)])[0];
    const replace = ({ name: _id, ...replacement }: TimerRow) => ({ replaceOne: { filter: { _id }, replacement, upsert: true } });
    return {
      // Only a write that changes the document locks it.
      lock: (_id) => inTurn(() => timers.updateOne({ _id }, { $inc: { locks: 1 } }, { ...options, upsert: true }).then(() => get(_id))),
      put: (rows) => inTurn(() => timers.bulkWrite(rows.map(replace), options)),
      delete: ($in) => inTurn(() => timers.deleteMany({ _id: { $in } }, options)),
      get: (_id) => inTurn(() => get(_id)),
      list: ({ prefix, after, limit }) =>
        inTurn(async () => {
          const filter = { _id: { $gte: prefix, $gt: after, $lt: prefix + LAST_CHARACTER }, dueAt: { $ne: null } };
          return rowsOf(await timers.find(filter, { ...options, hint: '_id_', sort: { _id: 1 }, limit }).toArray());
        }),
    };
  }
}
