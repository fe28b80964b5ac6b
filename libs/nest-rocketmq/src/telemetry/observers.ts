import type { RocketMQContext } from '../listener/rocketmq.context.js';
import type { DeliveryObserver, DeliveryReport, DuplicateReport } from './delivery-observer.js';
import type { Guard } from './guard.js';
import type { SendObserver, SendReport, WithdrawalReport } from './send-hooks.js';

/** Observes the sends and the listener calls of a connection. */
export interface Observer extends DeliveryObserver, SendObserver {}

/** The observers of one connection. */
export class Observers {
  private all: readonly Observer[] = [];

  /** @internal */
  constructor(private readonly guard: Guard = (work) => work()) {}

  /** @returns removes the observer */
  add(observer: Observer): () => void {
    this.all = [...this.all, observer];
    return () => {
      this.all = this.all.filter((one) => one !== observer);
    };
  }

  /** True without observers: callers then build no report. */
  get areNone(): boolean {
    return this.all.length === 0;
  }

  around<T>(context: RocketMQContext, run: () => Promise<T>): Promise<T> {
    return this.all.reduceRight<() => Promise<T>>(
      (inner, observer) => () => (observer.around ? observer.around(context, inner) : inner()),
      run,
    )();
  }

  ended(report: DeliveryReport): void {
    for (const observer of this.all) this.guard(() => observer.ended?.(report));
  }

  /** @internal */
  duplicateSkipped(report: DuplicateReport): void {
    for (const observer of this.all) this.guard(() => observer.duplicateSkipped?.(report));
  }

  /** @internal */
  endedWithoutReport(context: RocketMQContext): void {
    for (const observer of this.all) this.guard(() => observer.endedWithoutReport?.(context));
  }

  /** @internal */
  withdrawn(report: WithdrawalReport): void {
    for (const observer of this.all) this.guard(() => observer.withdrawn?.(report));
  }

  sent(report: SendReport): void {
    for (const observer of this.all) this.guard(() => observer.sent?.(report));
  }
}
