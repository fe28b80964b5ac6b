import { InterceptorsConsumer } from '@nestjs/core/interceptors/interceptors-consumer.js';
import { warmUpPipeline } from './warm-up.js';

describe('the empty calls at the start of a listener', () => {
  const { prototype } = InterceptorsConsumer;
  // eslint-disable-next-line @typescript-eslint/unbound-method -- it is called with its receiver
  const { intercept } = prototype;
  let calls: number;

  function wrapIntercept(inspect: (args: unknown[]) => unknown) {
    calls = 0;
    prototype.intercept = function (interceptors, args, ...rest) {
      calls += 1;
      inspect(args);
      return intercept.call(this, interceptors, args, ...rest);
    };
  }
  afterEach(() => {
    prototype.intercept = intercept;
  });

  it("all complete in Nest's pipeline", async () => {
    wrapIntercept(() => undefined);
    await warmUpPipeline(3);
    expect(calls).toBe(3);
  });

  it('end without an error when a tracer expects the arguments of a real call', async () => {
    wrapIntercept(([request]) => (request as { traceId: string }).traceId);
    await warmUpPipeline(3);
    expect(calls).toBe(1);
  });
});
