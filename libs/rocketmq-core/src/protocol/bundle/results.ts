// The responses to items of bundles, several in one frame. docs/internals/bundles.md has the layout.
import { MIB, ProtocolViolation } from '../../base/index.js';
import { decodeAnswer, type Received } from '../command.js';
import { SendMessageV2 } from '../commands/messaging.js';
import type { Frame } from '../frame.js';
import { ITEMS_MAX, parsedJson } from './bundle.js';

type SendAnswerFields = Received<(typeof SendMessageV2)['response']>;

/** A remark can quote its request, with six bytes for each character that JSON escapes. A whole bundle of requests has 64 KiB. */
const RESULTS_SIZE_MAX = MIB;

/** JSON prints `undefined` in an array as `null`. */
type Maybe<T> = T | null | undefined;

export type ResultRow = readonly [
  opaque: number,
  code: number,
  remark?: Maybe<string>,
  msgId?: Maybe<string>,
  queueId?: Maybe<number>,
  queueOffset?: Maybe<number>,
  transactionId?: Maybe<string>,
  recallHandle?: Maybe<string>,
];

/** The response to one item. */
export interface BundleResult {
  readonly opaque: number;
  readonly code: number;
  readonly remark: string | undefined;
  readonly header: SendAnswerFields;
}

export function resultOf(opaque: number, code: number, remark: string | undefined, header: SendAnswerFields | undefined): ResultRow {
  if (header === undefined) return remark === undefined ? [opaque, code] : [opaque, code, remark];
  return [opaque, code, remark, header.msgId, header.queueId, header.queueOffset, header.transactionId, header.recallHandle];
}

export const encodeResults = (rows: readonly ResultRow[]): Buffer => Buffer.from(JSON.stringify(rows));

function malformed(): never {
  throw new ProtocolViolation('the results of a bundle are malformed');
}

const integer = (value: unknown): number => (Number.isSafeInteger(value) ? (value as number) : malformed());
const optionalInteger = (value: unknown): number | undefined => (value === null || value === undefined ? undefined : integer(value));
const text = (value: unknown): string => (typeof value === 'string' ? value : malformed());
const optionalText = (value: unknown): string | undefined => (value === null || value === undefined ? undefined : text(value));

/** @throws ProtocolViolation */
export function checkResultsSize({ body }: Pick<Frame, 'body'>): void {
  if ((body?.length ?? 0) > RESULTS_SIZE_MAX) throw new ProtocolViolation(`the results of a bundle exceed ${RESULTS_SIZE_MAX} bytes`);
}

/** Call `checkResultsSize` first. @throws ProtocolViolation */
export function decodeResults({ ext, body }: Pick<Frame, 'ext' | 'body'>): BundleResult[] {
  const { MSG_REGION, TRACE_ON } = decodeAnswer(SendMessageV2, ext);
  const rows = parsedJson(body?.toString() ?? '', 'the body with the results of a bundle');
  if (!Array.isArray(rows) || rows.length > ITEMS_MAX) malformed();
  return rows.map((one: unknown) => {
    const row = Array.isArray(one) ? (one as unknown[]) : malformed();
    const header = {
      msgId: optionalText(row[3]),
      queueId: optionalInteger(row[4]),
      queueOffset: optionalInteger(row[5]),
      transactionId: optionalText(row[6]),
      recallHandle: optionalText(row[7]),
      MSG_REGION,
      TRACE_ON,
    };
    return { opaque: integer(row[0]), code: integer(row[1]), remark: optionalText(row[2]), header };
  });
}
