import { withoutPasswords } from '../base/index.js';
import { PROBLEMS_PROPERTY } from '../protocol/index.js';

/** A message counts as a problem when this many attempts have failed. */
export const FAILURES_MIN = 3;
/** A consumer names at most this many of its failing messages. */
export const NAMED_MESSAGES_MAX = 20;
const PROBLEMS_MAX = 100;
const TEXT_LENGTH_MAX = 1000;
const OPTIONAL_FIELDS = ['group', 'messageId', 'key', 'reason', 'brokerName', 'offsetMessageId'] as const;

/** Something that keeps an application from sending or consuming messages. */
export interface ApplicationProblem {
  /** A short name that is suitable as the label of a metric, such as `paused`. Later releases can add kinds. */
  readonly kind: string;
  readonly text: string;
  /** Undefined if the problem concerns the whole application. */
  readonly group?: string;
  /** The id of the message that keeps failing. */
  readonly messageId?: string;
  /** The key of that message. Like `reason`, it is kept out of `text`, because health checks are often public. */
  readonly key?: string;
  /** The last error of that message. */
  readonly reason?: string;
  /** Set together with `offsetMessageId` if the message can be moved to the dead letters. */
  readonly brokerName?: string;
  readonly offsetMessageId?: string;
}

/**
 * What became of a request to move a blocking message to the dead letters. `pending` means that the consumer is still waiting for a listener call or for
 * the broker, and `absent` that the message no longer blocks this consumer.
 */
export const unblockResults = ['moved', 'pending', 'absent', 'failed'] as const;
export type UnblockResult = (typeof unblockResults)[number];

const publicText = (text: string) => withoutPasswords(text).slice(0, TEXT_LENGTH_MAX);

export const encodeProblems = (problems: readonly ApplicationProblem[]): string =>
  JSON.stringify(problems.slice(0, PROBLEMS_MAX), (_, value: unknown) => (typeof value === 'string' ? publicText(value) : value));

function checkedProblem(entry: unknown): ApplicationProblem[] {
  const fields = (entry ?? {}) as Readonly<Record<string, unknown>>;
  const { kind, text } = fields;
  if (typeof kind !== 'string' || typeof text !== 'string') return [];
  const details: Partial<Record<(typeof OPTIONAL_FIELDS)[number], string>> = {};
  for (const name of OPTIONAL_FIELDS) {
    const value = fields[name];
    if (typeof value === 'string') details[name] = value;
  }
  return [{ kind, text, ...details }];
}

/** The console reads these texts in the process of `rocketmq serve`, and a longer one could exhaust its memory. */
const PROBLEMS_TEXT_MAX = 2 * 1024 * 1024;

/** Reads the problems in a consumer's running info. Another client may use the same property for something else, so malformed entries are ignored. */
export function problemsIn(properties: ReadonlyMap<string, string>): readonly ApplicationProblem[] {
  try {
    const text = properties.get(PROBLEMS_PROPERTY) ?? '[]';
    const entries: unknown = text.length > PROBLEMS_TEXT_MAX ? [] : JSON.parse(text);
    return Array.isArray(entries) ? entries.slice(0, PROBLEMS_MAX).flatMap(checkedProblem) : [];
  } catch {
    return [];
  }
}
