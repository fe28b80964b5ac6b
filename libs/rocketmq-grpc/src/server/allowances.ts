import { Budget, defaultLimits } from 'rocketmq-core/internal/remoting';
import type { GatewayHost } from 'rocketmq-core/internal/broker';

/** The part of a budget that one connection uses. */
class Allowance {
  private used = 0;

  constructor(
    private readonly budget: Budget,
    private readonly max: number,
  ) {}

  /** The first item may exceed the limit of the connection. A small share remains when other connections have used up the budget. */
  fits(size: number): boolean {
    const { budget, used } = this;
    return budget.exhausted ? used + size <= budget.share(defaultLimits.fairShareSize) : used === 0 || used + size <= this.max;
  }

  /** @returns an idempotent function that gives the bytes back */
  take(size: number): () => void {
    let taken = size;
    this.used += size;
    this.budget.take(size);
    return () => {
      this.used -= taken;
      this.budget.give(taken);
      taken = 0;
    };
  }
}

/** The memory that one connection may use. Large messages count apart, so that they never keep an acknowledgement out. */
export interface Allowances {
  /** Open calls and their small messages. */
  readonly calls: Allowance;
  readonly large: Allowance;
  /** The windows of streams that are paused until their large message fits. */
  readonly paused: Allowance;
  readonly output: Allowance;
}

/** The port has the same limits as each remoting port of the broker. @returns a function that makes the allowances of a new connection */
export function sharedAllowances(config: GatewayHost['config']): () => Allowances {
  const { serverInputSizeMax, connectionInputSizeMax, serverOutputSizeMax, connectionOutputSizeMax } = config;
  const calls = new Budget(serverInputSizeMax / 4);
  const large = new Budget(serverInputSizeMax / 2);
  const paused = new Budget(serverInputSizeMax / 4);
  const output = new Budget(serverOutputSizeMax);
  return () => ({
    calls: new Allowance(calls, connectionInputSizeMax),
    large: new Allowance(large, connectionInputSizeMax),
    paused: new Allowance(paused, connectionInputSizeMax),
    output: new Allowance(output, connectionOutputSizeMax),
  });
}
