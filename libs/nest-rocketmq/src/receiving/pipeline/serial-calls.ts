import { finalize, Observable, type Subscriber } from 'rxjs';
import type { CallState } from '../../listener/call-state.js';

// An interceptor gives up on a method by unsubscribing, as the `timeout` operator of rxjs does. That cancels a stream, but a pipe or an `async`
// method keeps running, and no later call of an orderly listener may overtake it.

/** Runs the pipeline of an orderly listener, and settles only when its method has ended too. */
export function untilMethodEnds(state: CallState, pipeline: () => Promise<unknown>): Promise<unknown> {
  state.methodEnd = Promise.resolve();
  return pipeline().finally(() => state.methodEnd);
}

/**
 * Inside `untilMethodEnds`, makes each call wait for the previous one, because an interceptor may also repeat the method.
 * @param call runs the pipes and the method when it is subscribed to
 */
export function serialized(call: Observable<unknown>, state: CallState): Observable<unknown> {
  if (state.methodEnd === undefined) return call;
  return new Observable((subscriber) => {
    state.methodEnd = state.methodEnd?.then(() => {
      // A slow interceptor may get here after the delivery has failed.
      if (state.caught !== undefined) subscriber.error(state.caught.error);
      return subscriber.closed ? undefined : follow(call, subscriber, state);
    });
  });
}

function follow(call: Observable<unknown>, subscriber: Subscriber<unknown>, state: CallState): Promise<void> {
  return new Promise((resolve) => {
    const returnedStream = new Promise<void>((onStream) => (state.onStream = onStream));
    // If rxjs were given the subscriber itself, it would end this subscription when the interceptor unsubscribes.
    const subscription = call.pipe(finalize(resolve)).subscribe({
      next: (value) => subscriber.next(value),
      error: (error: unknown) => subscriber.error(error),
      complete: () => subscriber.complete(),
    });
    void returnedStream.then(() => subscriber.add(subscription));
  });
}
