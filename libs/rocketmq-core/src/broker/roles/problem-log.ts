import type { Logger } from '../../runtime/index.js';

/** Logs the failure of repeated work when its cause changes, not at each attempt. */
export class ProblemLog {
  private last: string | undefined;

  constructor(
    private readonly logger: Logger,
    private readonly message: string,
  ) {}

  get problem(): string | undefined {
    return this.last;
  }

  /** @param problem undefined after a success */
  note(problem: string | undefined): void {
    if (problem !== undefined && problem !== this.last) this.logger.log('warn', this.message, { reason: problem });
    this.last = problem;
  }
}
