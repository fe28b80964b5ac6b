import { inspect } from 'node:util';

export interface Patience {
  readonly timeoutMs?: number;
  /** Pause between two calls. */
  readonly pauseMs?: number;
}

const CONDITION_PAUSE_MS = 10;

/**
 * Waits for a state that no event reports.
 * @throws Error with the source text of the condition when it is still false after two minutes
 */
export function eventually(holds: () => boolean | Promise<boolean>): Promise<void>;
/**
 * Repeats a request until its answer is the expected one, and returns the answer. A broker or name server may report a change only some time after it
 * acknowledged the change: queues are built from the log in the background, and topics reach the name server even later.
 * @throws Error with the last answer or error when the time is over
 */
export function eventually<T>(what: string, ask: () => Promise<T>, isExpected: (answer: T) => boolean, patience?: Patience): Promise<T>;
export async function eventually<T>(...args: [holds: () => boolean | Promise<boolean>] | Parameters<typeof repeat<T>>): Promise<T | void> {
  if (args.length !== 1) return repeat(...args);
  const [holds] = args;
  await repeat(String(holds), async () => holds(), Boolean, { pauseMs: CONDITION_PAUSE_MS });
}

/** Separates two store times. The time of a test stands still while the disk works, so any number of requests can fall into one millisecond. */
export async function nextMillisecond(): Promise<void> {
  const startMs = Date.now();
  await eventually(() => Date.now() > startMs);
}

async function repeat<T>(
  what: string,
  ask: () => Promise<T>,
  isExpected: (answer: T) => boolean,
  { timeoutMs = 120_000, pauseMs = 50 }: Patience = {},
): Promise<T> {
  const end = Date.now() + timeoutMs;
  for (;;) {
    const answer = await ask().then(
      (value) => ({ value }),
      (error: unknown) => ({ error }),
    );
    if ('value' in answer && isExpected(answer.value)) return answer.value;
    if (Date.now() > end) {
      const last = 'error' in answer ? String(answer.error) : inspect(answer.value, { depth: 6, breakLength: Infinity });
      throw new Error(`not within ${timeoutMs} ms: ${what}; the last answer was ${last}`);
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
