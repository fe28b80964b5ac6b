// While a call runs in Nest's pipeline, it holds literals of Nest and of rxjs, which this package cannot copy with `young`. V8 judges each literal
// only once, and allocates it in the old generation from then on if 85% of its objects are alive (src/heap/pretenuring-handler.cc). Calls that have
// ended before the first message keep that share lower, however many real calls wait afterwards.
import type { NestInterceptor } from '@nestjs/common';
import { InterceptorsConsumer } from '@nestjs/core/interceptors/interceptors-consumer.js';
import { tap, type Observable } from 'rxjs';

/** The default and the highest `concurrency` of a consumer. */
const [CALLS, CALLS_MAX] = [20, 1000];

const ignore = () => undefined;

/** Nest subscribes in different ways to a stream and to the promise of one. */
const interceptors: NestInterceptor[] = [
  { intercept: (_, next) => next.handle().pipe(tap(ignore)) },
  { intercept: (_, next) => Promise.resolve(next.handle().pipe(tap(ignore))) },
];

/** Makes as many empty calls as a listener can have open. They involve no enhancer of the application. Never rejects. */
export async function warmUpPipeline(concurrency = CALLS): Promise<void> {
  const consumer = new InterceptorsConsumer();
  try {
    for (let count = 0; count < Math.min(concurrency, CALLS_MAX); count++) {
      const stream = (await consumer.intercept(interceptors, [], consumer, ignore, () => Promise.resolve())) as Observable<unknown>;
      // A real call subscribes with `forEach` too, which has a literal of its own.
      await stream.forEach(ignore);
    }
  } catch {
    // Some applications and tracers wrap `intercept` and expect the arguments of a real call. Listeners work without these calls.
  }
}
