/** A promise that knows whether the application awaits it or has attached a callback. Unlike for a native promise, `await` calls its `then`. */
export class WatchedPromise<T> extends Promise<T> {
  isObserved = false;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  /** Lets the module wait for the result without counting as an observer. */
  get unwatched(): PromiseLike<T> {
    return { then: (onValue, onError) => super.then(onValue, onError) };
  }

  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isObserved = true;
    return super.then(onValue, onError);
  }
}
