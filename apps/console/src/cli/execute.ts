import { setTimeout as sleep } from 'node:timers/promises';
import { isInvalidInput, isOperationFailed } from 'rocketmq-core/client';
import type { CommandDefinition } from './definition/command.js';
import { NotFound, UsageError } from './definition/errors.js';
import type { Session } from './definition/session.js';

export const ExitCode = { done: 0, failed: 1, usage: 2, notFound: 3, interrupted: 130 } as const;

type Values = Readonly<Record<string, unknown>>;

export function exitCodeOf(error: unknown): number {
  if (error instanceof UsageError || isInvalidInput(error)) return ExitCode.usage;
  return error instanceof NotFound ? ExitCode.notFound : ExitCode.failed;
}

/** The reader, for example `head`, has all that it wants. */
const isClosedPipe = (error: unknown): boolean => (error as NodeJS.ErrnoException | undefined)?.code === 'EPIPE';

/** Runs a command, prints its results and closes the session. @returns the exit code */
export async function execute(command: CommandDefinition, values: Values, session: Session): Promise<number> {
  try {
    session.signal.throwIfAborted();
    const work =
      typeof values.interval === 'number' ? repeat(command, values, session, values.interval) : runOnce(command, values, session);
    await (command.stopsGracefully === true ? work : unlessAborted(work, session.signal));
  } catch (error) {
    if (!session.signal.aborted && !isClosedPipe(error)) {
      // A broker that did not answer may have what was not found.
      const code = session.hasFailures ? ExitCode.failed : exitCodeOf(error);
      const { problems } = session;
      if (!(session.hasFailures && error instanceof NotFound)) session.fail(error);
      session.output.printProblems(problems);
      return code;
    }
  } finally {
    await session.close();
  }
  if (session.signal.aborted) return ExitCode.interrupted;
  return session.hasFailures ? ExitCode.failed : ExitCode.done;
}

async function runOnce(command: CommandDefinition, values: Values, session: Session): Promise<void> {
  const result = command.run(values, session);
  if (Symbol.asyncIterator in result) {
    for await (const report of result) {
      session.signal.throwIfAborted();
      await session.output.printNext(report, command.lineFields);
    }
    return session.output.printProblems(session.problems);
  }
  const report = await result;
  if (command.stopsGracefully !== true) session.signal.throwIfAborted();
  const hasOnlyFailures = session.hasFailures && Array.isArray(report) && report.length === 0;
  if (hasOnlyFailures) session.output.printProblems(session.problems);
  else await session.output.print(report, session.problems, command.emptyNote);
}

/** People watch a cluster during restarts and fail-overs, so a server that is away does not end the loop. */
async function repeat(command: CommandDefinition, values: Values, session: Session, intervalSeconds: number): Promise<never> {
  for (let round = 0; ; round++) {
    try {
      const report = await command.run(values, session);
      session.signal.throwIfAborted();
      await session.output.printNext(report);
      session.output.printProblems(session.problems);
    } catch (error) {
      if (round === 0 || !(isOperationFailed(error) || error instanceof NotFound)) throw error;
      session.fail(error);
    }
    await sleep(intervalSeconds * 1000, undefined, { signal: session.signal });
    session.forgetFailures();
  }
}

function unlessAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const abandon = () => resolve();
    signal.addEventListener('abort', abandon);
    work.finally(() => signal.removeEventListener('abort', abandon)).then(resolve, reject);
  });
}
