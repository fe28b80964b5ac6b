/** Kinds of messages, in the order of their numbers. As Java: MessageType. */
const messageKinds = ['normal', 'half', 'commit', 'delayed', 'ordered'] as const;
export type MessageKind = (typeof messageKinds)[number];
/** How the delivery of a message ended, in the order of the numbers. As Java: ConsumeReturnType. */
const consumeEnds = ['success', 'timeout', 'exception', 'null', 'failed'] as const;
export type ConsumeEnd = (typeof consumeEnds)[number];

interface Common {
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  readonly group: string;
  readonly messageId: string;
}

interface OfTopic extends Common {
  readonly regionId: string;
  readonly topic: string;
}

interface Labelled {
  readonly tags: string | undefined;
  /** Joined by spaces. */
  readonly keys: string | undefined;
}

/** A broker has stored the message. */
interface SendTrace extends OfTopic, Labelled {
  readonly type: 'Pub';
  /** `host:port` of the broker. */
  readonly storeHost: string;
  readonly bodyLength: number;
  readonly durationMs: number;
  readonly kind: MessageKind;
  readonly offsetMessageId: string;
  /** False when the flush or the replica of the broker did not follow in time. */
  readonly success: boolean;
}

/** A consumer has begun with the message. `requestId` also appears in the record of the end. */
interface ConsumeStartTrace extends Common, Pick<Labelled, 'keys'> {
  readonly type: 'SubBefore';
  readonly regionId: string;
  readonly requestId: string;
  readonly reconsumeTimes: number;
}

interface ConsumeEndTrace extends Common, Pick<Labelled, 'keys'> {
  readonly type: 'SubAfter';
  readonly requestId: string;
  readonly durationMs: number;
  readonly success: boolean;
  readonly end: ConsumeEnd;
}

/** The result of a local transaction was reported. */
export interface TransactionTrace extends OfTopic, Labelled {
  readonly type: 'EndTransaction';
  readonly storeHost: string;
  readonly kind: MessageKind;
  readonly transactionId: string | undefined;
  readonly state: 'commit' | 'rollback' | 'unknown';
  readonly fromCheck: boolean;
}

/** A delayed message was recalled. */
export interface RecallTrace extends OfTopic {
  readonly type: 'Recall';
  readonly success: boolean;
}

/** One step in the life of a message, as a client has written it to the trace topic. */
export type TraceRecord = SendTrace | ConsumeStartTrace | ConsumeEndTrace | TransactionTrace | RecallTrace;

interface Form<T> {
  print(value: T): string;
  parse(text: string): T;
}

const text: Form<string> = { print: (value) => value, parse: (value) => value };
const number: Form<number> = { print: String, parse: Number };
const boolean: Form<boolean> = { print: String, parse: (value) => value === 'true' };
/** Java prints a missing value as its `null`, and cannot read an empty text at the end of a record. */
const optionalText: Form<string | undefined> = {
  print: (value) => (value === undefined || value === '' ? 'null' : value),
  parse: (value) => (value === 'null' || value === '' ? undefined : value),
};
const ordinal = <const N extends string>(names: readonly [N, ...N[]]): Form<N> => ({
  print: (name) => String(names.indexOf(name)),
  parse: (value) => names[Number(value)] ?? names[0],
});
const states = { commit: 'COMMIT_MESSAGE', rollback: 'ROLLBACK_MESSAGE', unknown: 'UNKNOW' } as const;
const state: Form<TransactionTrace['state']> = {
  print: (value) => states[value],
  parse: (value) => (value === states.commit ? 'commit' : value === states.rollback ? 'rollback' : 'unknown'),
};

type Row<R> = { readonly [K in Exclude<keyof R, 'type'>]: Form<R[K]> };
type Rows = { readonly [T in TraceRecord['type']]: Row<Extract<TraceRecord, { type: T }>> };

const ofTopic = { timestamp: number, regionId: text, group: text, topic: text, messageId: text };
const labelled = { tags: optionalText, keys: optionalText };
const kind = ordinal(messageKinds);
// The fields of a record have no names, so their order here is that of the format. As Java: TraceDataEncoder.
const rows: Rows = {
  Pub: {
    ...ofTopic,
    ...labelled,
    storeHost: text,
    bodyLength: number,
    durationMs: number,
    kind,
    offsetMessageId: text,
    success: boolean,
  },
  SubBefore: {
    timestamp: number,
    regionId: text,
    group: text,
    requestId: text,
    messageId: text,
    reconsumeTimes: number,
    keys: optionalText,
  },
  SubAfter: {
    requestId: text,
    messageId: text,
    durationMs: number,
    success: boolean,
    keys: optionalText,
    end: ordinal(consumeEnds),
    timestamp: number,
    group: text,
  },
  EndTransaction: { ...ofTopic, ...labelled, storeHost: text, kind, transactionId: optionalText, state, fromCheck: boolean },
  Recall: { ...ofTopic, success: boolean },
};

const FIELD_END = '\u0001';
const RECORD_END = '\u0002';

const forms: ReadonlyMap<string, readonly (readonly [name: string, form: Form<unknown>])[]> = new Map(
  Object.entries(rows).map(([type, row]) => [type, Object.entries(row as Readonly<Record<string, Form<unknown>>>)]),
);

export function printTrace(record: TraceRecord): string {
  const values = record as unknown as Readonly<Record<string, unknown>>;
  let printed: string = record.type;
  for (const [name, form] of forms.get(record.type) ?? []) printed += FIELD_END + form.print(values[name]);
  return printed + RECORD_END;
}

/** Java clients before 4.9.2, and those for a cloud, end a SubAfter record after `keys` or after `end`. */
const SHORT_END_FIELDS = 5;

/**
 * Reads the records in the body of a message of the trace topic. Skips those that it does not know. A short SubAfter record has the timestamp 0 and an
 * empty group.
 */
export function parseTraces(body: string): TraceRecord[] {
  return body.split(RECORD_END).flatMap((line) => {
    const [type = '', ...values] = line.split(FIELD_END);
    const row = forms.get(type);
    // Later releases may append fields.
    if (row === undefined || values.length < (type === 'SubAfter' ? SHORT_END_FIELDS : row.length)) return [];
    const fields = row.map(([name, form], at) => [name, form.parse(values[at] ?? '')] as const);
    const record = { type, ...Object.fromEntries(fields) } as unknown as TraceRecord;
    return [record.type === 'SubAfter' && !record.success && values.length === SHORT_END_FIELDS ? { ...record, end: 'failed' } : record];
  });
}
