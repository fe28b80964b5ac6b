import { isCallRefused, isInvalidInput } from '../../errors.js';
import type { MetadataOptions } from './metadata-reader.js';

export interface ImportOptions extends MetadataOptions {
  /** Changes what exists with other values. Default: it is kept. */
  readonly overwrite?: boolean | undefined;
  /** Takes offsets also where the broker does not have the messages that they count. Groups may then skip messages. */
  readonly forceOffsets?: boolean | undefined;
  /** Also changes the queues of ordered topics that are in use. New messages can then overtake waiting ones with the same key. */
  readonly moveKeys?: boolean | undefined;
  /** Reports the outcomes without changing anything. */
  readonly dryRun?: boolean | undefined;
}

/** What became of one row of an export. */
export interface ImportedItem {
  /** Empty for `orderConf`, which name servers keep. */
  readonly brokerName: string;
  readonly table: string;
  readonly name: string;
  /** `kept`: it exists with other values. `adjusted`: an offset was replaced by the start of its queue. */
  readonly outcome: 'created' | 'changed' | 'unchanged' | 'kept' | 'adjusted' | 'failed';
  readonly reason?: string;
}

export type Verdict = Pick<ImportedItem, 'outcome' | 'reason'>;

export interface TableImport<T> {
  readonly table: string;
  readonly rows: readonly T[];
  readonly existing: () => Promise<Iterable<T>>;
  readonly nameOf: (row: T) => string;
  readonly isSame: (row: T, current: T) => boolean;
  /** Decides a row that must not simply be written. */
  readonly exception?: (row: T, current: T | undefined) => Promise<Verdict | undefined> | Verdict | undefined;
  /** Describes an effect of changing a row that the operator may not expect. */
  readonly effect?: (row: T, current: T) => Promise<string | undefined>;
  readonly put: (row: T, current: T | undefined) => Promise<unknown>;
}

/** Applies the same rules to the rows of every table. Nothing is deleted, so an interrupted import can be repeated. */
export class ImportRun {
  readonly items: ImportedItem[] = [];

  /** @param orderedTopics the verdicts for the topics whose queues must stay as they are */
  constructor(
    readonly options: ImportOptions,
    readonly orderedTopics: ReadonlyMap<string, Verdict> = new Map(),
  ) {}

  /** A refused row does not hold up the others. @throws OperationFailed when the server does not answer */
  async apply<T>(brokerName: string, plan: TableImport<T>): Promise<void> {
    const { table, rows, nameOf } = plan;
    if (rows.length === 0) return;
    const existing = await plan.existing().then((found) => new Map([...found].map((row) => [nameOf(row), row])), failed);
    const advance = this.options.progress?.(table, rows.length);
    for (const row of rows) {
      const name = nameOf(row);
      const verdict = existing instanceof Map ? await this.applyRow(plan, row, existing.get(name)).catch(failed) : existing;
      this.items.push({ brokerName, table, name, ...verdict });
      advance?.();
    }
  }

  private async applyRow<T>(plan: TableImport<T>, row: T, current: T | undefined): Promise<Verdict> {
    const { overwrite, dryRun } = this.options;
    if (current !== undefined && plan.isSame(row, current)) return { outcome: 'unchanged' };
    if (current !== undefined && overwrite !== true)
      return {
        outcome: 'kept',
        reason: 'this item already exists on the broker with different values, and the overwrite option is not set',
      };
    const exception = await plan.exception?.(row, current);
    if (exception !== undefined) return exception;
    const reason = current === undefined ? undefined : await plan.effect?.(row, current);
    if (dryRun !== true) await plan.put(row, current);
    return { outcome: current === undefined ? 'created' : 'changed', ...(reason !== undefined && { reason }) };
  }
}

function failed(error: unknown): Verdict {
  if (isCallRefused(error) || isInvalidInput(error)) return { outcome: 'failed', reason: error.message };
  throw error;
}
