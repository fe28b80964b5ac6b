import { Logger } from '@nestjs/common';
import type { RocketMQConnectionOptions } from '../src/index.js';

type Watch = NonNullable<RocketMQConnectionOptions['watchApplication']>;

const NOT_STARTED =
  'An application has not been initialized, so its listeners and its outbox are not running. Call `await app.init()` after `compile()`';

/** Knows which of the applications under test have started. The broker cannot tell, because it sees only connected consumers. */
export class ApplicationWatch {
  /** Each application that has not ended, with the function that it has passed to `watch`. */
  private readonly applications = new Map<Parameters<Watch>[0], Parameters<Watch>[1]>();
  private hasWarned = false;

  readonly watch: Watch = (status, startHeld) => {
    this.applications.set(status, startHeld);
    status.changes.subscribe((state) => {
      if (state === 'stopped' || state === 'crashed') this.applications.delete(status);
    });
  };

  /** The sentences to append to the error of a wait that has failed. */
  get hint(): string {
    return this.isStartMissing ? `. ${NOT_STARTED}` : '';
  }

  /** While another application is running, the test may be delaying the start on purpose, for example to build up a backlog. */
  assertStarted(): void {
    if (!this.isStartMissing) return;
    if ([...this.applications.keys()].every(({ state }) => state === 'created'))
      throw new Error(`drain() was called too early. ${NOT_STARTED}`);
    if (!this.hasWarned) new Logger('RocketMQTesting').warn(`drain() waits only for running applications. ${NOT_STARTED}`);
    this.hasWarned = true;
  }

  /** Starts the groups that are waiting for a microservice, because a test that waits for their work cannot start it. */
  async startHeldGroups(): Promise<void> {
    for (const [{ state }, startHeld] of this.applications) if (state !== 'connecting') await startHeld?.();
  }

  private get isStartMissing(): boolean {
    return [...this.applications.keys()].some(({ state }) => state === 'created');
  }
}
