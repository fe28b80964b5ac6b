import type { ApplicationProblem, Clock } from 'rocketmq-core/client';
import { withoutPasswords } from 'rocketmq-core/internal/base';
import { causeText } from '../supervision/driver-errors.js';
import type { StoreSupervisor } from '../supervision/store-supervisor.js';
import type { OutboxBacklog } from '../supervision/supervised-store.js';
import { within } from 'rocketmq-core/internal/runtime';
import type { ConnectionStatus } from './connection-status.js';

/** Consoles ask every consumer of a process again and again, and each measurement scans the outbox table. */
const REUSE_MS = 5000;
/** A console waits two seconds for a report, which matters most when the database hangs. */
const REPORT_WAIT_MS = 1000;

export const OUTBOX_UNKNOWN = 'outbox-unknown';

export interface ProblemReading {
  readonly problems: readonly ApplicationProblem[];
  readonly outbox?: OutboxBacklog;
  /** Why the outbox could not be measured. */
  readonly unknownOutbox?: string;
}

/** The problems of one connection. The health check, the metrics and the reports of the consumers all read this list. */
export class ProblemList {
  private ofOutbox: readonly ApplicationProblem[] = [];
  private measurement: { readonly done: Promise<unknown>; readonly untilMs: number } | undefined;

  constructor(
    private readonly status: ConnectionStatus,
    private readonly stores: StoreSupervisor,
    private readonly clock: Clock,
    readonly sources: Readonly<Record<'ofSends' | 'ofGroups', () => readonly ApplicationProblem[]>>,
  ) {}

  /** Queries the outbox without using the cached result. Never rejects. */
  async read(timeoutMs?: number): Promise<ProblemReading> {
    try {
      const state = await this.stores.backlog(timeoutMs);
      if (state === undefined) return { problems: this.listWith([]) };
      const { problems, ...outbox } = state;
      this.ofOutbox = problems;
      return { problems: this.listWith(problems), outbox };
    } catch (error) {
      const unknownOutbox = withoutPasswords(causeText(error));
      // The gauges of the outbox have no value now, so their alerts end although nothing was repaired.
      this.ofOutbox =
        this.stores.problems.length > 0 ? [] : [{ kind: OUTBOX_UNKNOWN, text: `failed to measure the outbox: ${unknownOutbox}` }];
      return { problems: this.listWith(this.ofOutbox), unknownOutbox };
    }
  }

  /** Omits the problems of other groups, which the reader may have no permission to see. Never rejects. */
  async reportFor(group: string): Promise<readonly ApplicationProblem[]> {
    const nowMs = this.clock.monotonic();
    if (this.measurement === undefined || this.measurement.untilMs <= nowMs)
      this.measurement = {
        done: within(this.read(), { clock: this.clock, timeoutMs: REPORT_WAIT_MS }).catch(() => undefined),
        untilMs: nowMs + REUSE_MS,
      };
    await this.measurement.done;
    return this.listWith(this.ofOutbox).filter((problem) => (problem.group ?? group) === group);
  }

  private listWith(ofOutbox: readonly ApplicationProblem[]): readonly ApplicationProblem[] {
    const { error, unstarted } = this.status;
    return [
      ...(error === undefined ? [] : [{ kind: 'connection', text: error.message }]),
      ...this.sources.ofSends(),
      ...this.sources.ofGroups(),
      ...unstarted().map((text) => ({ kind: 'not-started', text })),
      ...this.stores.problems.map((text) => ({ kind: 'database', text })),
      ...this.stores.advisories,
      ...ofOutbox,
    ].map((problem) => ({ ...problem, text: withoutPasswords(problem.text) }));
  }
}
