const ignore = () => undefined;

/** A promise that can mark itself as handled, together with all that have been derived from it. */
class ExcusablePromise<T> extends Promise<T> {
  private readonly derived: ExcusablePromise<unknown>[] = [];

  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const next = super.then(onValue, onError);
    this.derived.push(next as ExcusablePromise<A | B>);
    return next;
  }

  excuse(): void {
    void super.then(undefined, ignore);
    for (const next of this.derived) next.excuse();
  }
}

/** A promise that knows whether the application awaits it or has attached a callback. Unlike for a native promise, `await` calls its `then`. */
class WatchedPromise<T> extends Promise<T> {
  isObserved = false;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isObserved = true;
    return super.then(onValue, onError);
  }

  excuse(): void {
    void super.then(undefined, ignore);
  }
}

/** @param isAwaited undefined if an instrumenting proxy hides that, because it awaits every result */
type Excuse = (error: unknown, isAwaited: boolean | undefined) => boolean;

/**
 * Returns a promise that settles like the given one. Its rejection does not count as unhandled if the error is excused.
 * @param isWrapped whether the caller gets a promise that is derived from the result, as it does from a proxy of @nestjs/observe
 */
export function withExcusedRejection<T>(promise: Promise<T>, isExcused: Excuse, isWrapped: boolean): Promise<T> {
  const Result = isWrapped ? ExcusablePromise<T> : WatchedPromise<T>;
  const result = new Result((resolve, reject) => {
    promise.then(resolve, (error: Error) => {
      // An `await` or a `return` attaches its callbacks one microtask after the call.
      queueMicrotask(() => {
        if (isExcused(error, result instanceof WatchedPromise ? result.isObserved : undefined)) result.excuse();
        reject(error);
      });
    });
  });
  return result;
}
