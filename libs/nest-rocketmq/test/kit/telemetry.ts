import * as api from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { CompositePropagator, W3CBaggagePropagator, W3CTraceContextPropagator } from '@opentelemetry/core';
import { MeterProvider, MetricReader, type DataPoint, type Histogram } from '@opentelemetry/sdk-metrics';
import { TracerProvider, type ReadableSpan } from '@opentelemetry/sdk-trace';
import { Arrivals } from './listening.js';

class AskedReader extends MetricReader {
  protected onForceFlush(): Promise<void> {
    return Promise.resolve();
  }
  protected onShutdown(): Promise<void> {
    return Promise.resolve();
  }
}

export interface Measured {
  readonly value: number | Histogram;
  readonly attributes: Record<string, unknown>;
}

/** An OpenTelemetry SDK that keeps its data in memory. Only one at a time: tracing is registered for the whole process. */
export class Telemetry {
  /** The spans that have ended. */
  readonly spans = new Arrivals<ReadableSpan>();
  private readonly reader = new AskedReader();
  /** For the option `metrics` of a connection. */
  readonly metrics = new MeterProvider({ readers: [this.reader] });

  static start(): Telemetry {
    const telemetry = new Telemetry();
    const processor = {
      onStart: () => undefined,
      onEnd: (span: ReadableSpan) => telemetry.spans.add(span),
      forceFlush: () => Promise.resolve(),
      shutdown: () => Promise.resolve(),
    };
    api.context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
    api.propagation.setGlobalPropagator(
      new CompositePropagator({ propagators: [new W3CTraceContextPropagator(), new W3CBaggagePropagator()] }),
    );
    api.trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [processor] }));
    return telemetry;
  }

  async stop(): Promise<void> {
    for (const door of [api.trace, api.propagation, api.context]) door.disable();
    await this.metrics.shutdown();
  }

  /** Runs inside a span of the application. */
  inSpan<T>(name: string, run: (span: api.Span) => Promise<T>): Promise<T> {
    return api.trace.getTracer('test').startActiveSpan(name, async (span) => {
      try {
        return await run(span);
      } finally {
        span.end();
      }
    });
  }

  /** The first span of that name, once it has ended. */
  async span(name: string): Promise<ReadableSpan> {
    const [span] = await this.spansOf(name, 1);
    return span as ReadableSpan;
  }

  /** The spans with this name, when this many have ended. */
  async spansOf(name: string, count: number): Promise<readonly ReadableSpan[]> {
    for (;;) {
      const found = this.spans.items.filter((span) => span.name === name);
      if (found.length >= count) return found;
      await this.spans.atLeast(this.spans.items.length + 1);
    }
  }

  /** Collects metrics and returns the points of one. */
  async measured(name: string): Promise<readonly Measured[]> {
    return (await this.pointsOf(name)).map(({ value, attributes }) => ({ value, attributes }));
  }

  private async pointsOf(name: string): Promise<readonly DataPoint<number | Histogram>[]> {
    const { resourceMetrics, errors } = await this.reader.collect();
    if (errors.length > 0) throw new AggregateError(errors);
    const metrics = resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics);
    return metrics
      .filter(({ descriptor }) => descriptor.name === name)
      .flatMap(({ dataPoints }) => dataPoints as DataPoint<number | Histogram>[]);
  }
}
