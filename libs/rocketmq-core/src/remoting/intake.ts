import type { Budget } from './budget.js';
import type { RemotingLimits } from './config.js';

type IntakeLimits = Pick<RemotingLimits, 'requestsMax' | 'inputBytesMax' | 'fairShareSize'>;

/** Counts the received bytes that one connection keeps in memory: incomplete frames and requests that are being handled. */
export class Intake {
  private requests = 0;
  private requestBytes = 0;
  private partialBytes = 0;

  constructor(
    private limits: IntakeLimits,
    public budget: Budget,
  ) {}

  /** Moves the counted bytes to another budget, when the peer has logged in. */
  moveTo(limits: IntakeLimits, budget: Budget): void {
    const former = this.budget;
    const size = this.requestBytes + this.partialBytes;
    this.limits = limits;
    this.budget = budget;
    budget.take(size);
    former.give(size);
    former.endOverdraft(this);
  }

  /** Requests that are being handled. */
  get running(): number {
    return this.requests;
  }

  /** Whether the connection should not be read now. */
  get full(): boolean {
    if (this.requests >= this.limits.requestsMax || this.requestBytes >= this.limits.inputBytesMax) return true;
    return this.starved;
  }

  /** Whether the traffic of other connections leaves no room for this one. */
  get starved(): boolean {
    const { budget } = this;
    if (!budget.exhausted || this.requestBytes + this.partialBytes <= budget.share(this.limits.fairShareSize)) return false;
    // Incomplete frames alone can exhaust the budget, and only reading frees their bytes. So they are completed and handled one after the other.
    return this.requests > 0 || !budget.overdraw(this);
  }

  begin(size: number): void {
    this.requests += 1;
    this.requestBytes += size;
    this.budget.take(size);
  }

  end(size: number): void {
    this.requests -= 1;
    this.requestBytes -= size;
    this.give(size);
  }

  /** @param size the memory that is reserved for the frame that is being received */
  partial(size: number): void {
    const growth = size - this.partialBytes;
    this.partialBytes = size;
    if (growth > 0) this.budget.take(growth);
    else if (growth < 0) this.give(-growth);
  }

  private give(size: number): void {
    this.budget.give(size);
    if (this.requests === 0) this.budget.endOverdraft(this);
  }
}
