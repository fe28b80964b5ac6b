import { isPromise } from 'rocketmq-core/internal/base';

/** Does the work at once, and returns a function that returns its result or throws its error. A result that nobody asks for is ignored. */
export function eager<T>(work: () => T): () => T {
  try {
    const result = work();
    if (isPromise(result)) result.then(undefined, () => undefined);
    return () => result;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}
