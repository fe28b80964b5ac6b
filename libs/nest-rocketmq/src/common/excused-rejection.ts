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

/**
 * Returns a promise that settles like the given one. Its rejection does not count as unhandled if the error is excused.
 * @param isWrapped whether the caller gets a promise that is derived from the result, as it does from a proxy of @nestjs/observe
 */
export function withExcusedRejection<T>(promise: Promise<T>, isExcused: (error: unknown) => boolean, isWrapped: boolean): Promise<T> {
  const settled: Promise<T> = promise.catch((error: unknown) => {
    if (isExcused(error)) void (wrapped === undefined ? settled.catch(ignore) : wrapped.excuse());
    throw error;
  });
  const wrapped = isWrapped ? new ExcusablePromise<T>((resolve) => resolve(settled)) : undefined;
  return wrapped ?? settled;
}
