// Ties the statements and the connections of a method that has left a listener's transaction to that listener.
import { sharedStorage } from '../../../common/async-storages.js';

const storage = () => sharedStorage<SeparateCall | undefined>('separateCall');

const CALLER = Symbol.for('nest-rocketmq.separate-call');

/** A call of a method whose propagation has taken it out of a listener's transaction, or a transaction that such a method opens. */
export class SeparateCall {
  /** Only a call that opens a transaction has a connection of its own. */
  connection: 'none' | 'awaited' | 'held' = 'none';
  private refusal: Error | undefined;
  private abandon: ((error: Error) => void) | undefined;

  /** @param running the calls of the same listener that have not ended */
  constructor(
    private readonly running: Set<SeparateCall>,
    readonly parent?: SeparateCall,
  ) {}

  async run<T>(work: () => PromiseLike<T>): Promise<T> {
    this.running.add(this);
    try {
      return await new Promise<T>((resolve, reject) => {
        this.abandon = reject;
        storage().run(this, work).then(resolve, reject);
      });
    } catch (error) {
      throw this.refusal ?? error;
    } finally {
      this.running.delete(this);
    }
  }

  /** Replaces the error with which the call fails. A call that waits for a connection fails at once, because a pool cannot cancel a request. */
  refuse(error: Error): void {
    this.refusal = error;
    if (this.connection === 'awaited') this.abandon?.(error);
  }

  open<Args extends unknown[], T>(
    work: (...args: Args) => unknown,
    begin: (work: (...args: Args) => unknown) => PromiseLike<T>,
  ): PromiseLike<T> {
    if (!this.running.has(this)) return begin(work);
    const call = new SeparateCall(this.running, this);
    const connected = async (...args: Args) => {
      if (call.refusal !== undefined) throw call.refusal;
      call.connection = 'held';
      return await work(...args);
    };
    call.connection = 'awaited';
    return call.run(() => begin(connected));
  }
}

/** Opens a library's transaction. Inside a separate call, it also notes whether the transaction has received its connection. */
export async function openNoted<Args extends unknown[], T>(
  work: (...args: Args) => unknown,
  begin: (work: (...args: Args) => unknown) => PromiseLike<T>,
): Promise<T> {
  return storage().getStore()?.open(work, begin) ?? begin(work);
}

/** Code in `database.outside` may rightly wait for the listener's commit. */
export const outsideSeparateCall = <T>(work: () => T): T => (storage().getStore() === undefined ? work() : storage().run(undefined, work));

/** Call it for each statement. @param driver the driver's connection */
export function noteCaller(driver: object): void {
  const call = storage().getStore();
  if (callerOf(driver) !== call) Reflect.defineProperty(driver, CALLER, { value: call, configurable: true });
}

/** The call that has sent the latest statement on a connection. */
export const callerOf = (driver: { readonly [CALLER]?: SeparateCall }): SeparateCall | undefined => driver[CALLER];
