import type { Instruments, MeasuredCall, MeasuredDelivery, MeasuredSend } from './measurement.js';
import { Messaging, operationAttributes, CONNECTION_NAME, PREFIX } from './messaging-attributes.js';
import { METER, type MeteredAttributes, type MetricCounter, type MetricHistogram, type MetricsApi } from './metrics-api.js';
import type { WithdrawalReport } from './send-hooks.js';

/** Histogram boundaries for durations in seconds, as the conventions recommend. */
const BOUNDARIES = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10];

/** Records measurements with a meter of OpenTelemetry, under the names of its messaging conventions. */
export class MeterInstruments implements Instruments {
  private readonly sentMessages: MetricCounter;
  private readonly consumedMessages: MetricCounter;
  private readonly operationDuration: MetricHistogram;
  private readonly processDuration: MetricHistogram;
  private readonly fates: MetricCounter;
  private readonly duplicates: MetricCounter;
  private readonly withdrawals: MetricCounter;

  constructor({ metrics }: MetricsApi) {
    const meter = metrics.getMeter(METER);
    const counter = (name: string, description: string) => meter.createCounter(name, { description, unit: '{message}' });
    const histogram = (name: string, description: string) =>
      meter.createHistogram(name, { description, unit: 's', advice: { explicitBucketBoundaries: [...BOUNDARIES] } });
    this.sentMessages = counter('messaging.client.sent.messages', 'Messages submitted for sending');
    this.consumedMessages = counter('messaging.client.consumed.messages', 'Messages delivered to listeners');
    this.operationDuration = histogram(
      'messaging.client.operation.duration',
      'Duration of send calls; for requests, the time until the reply',
    );
    this.processDuration = histogram('messaging.process.duration', 'Duration of listener calls');
    this.fates = counter(`${PREFIX}.listener.messages`, 'Delivered messages, by outcome');
    this.withdrawals = counter(`${PREFIX}.outbox.withdrawn`, 'Messages withdrawn by a rollback');
    this.duplicates = counter(`${PREFIX}.listener.duplicates`, 'Messages skipped by idempotent listeners');
  }

  delivered({ fate, end, ...call }: MeasuredDelivery): void {
    const attributes = ofCall(call);
    this.consumedMessages.add(1, attributes);
    this.fates.add(1, { ...attributes, [`${PREFIX}.listener`]: call.listener, [`${PREFIX}.fate`]: fate, [`${PREFIX}.end`]: end });
  }

  skipped(call: MeasuredCall, differs: boolean): void {
    this.duplicates.add(1, { ...ofCall(call), [`${PREFIX}.listener`]: call.listener, [`${PREFIX}.differs`]: String(differs) });
  }

  called(call: MeasuredCall, durationSec: number): void {
    this.processDuration.record(durationSec, ofCall(call));
  }

  sent(send: MeasuredSend, messageCount: number): void {
    this.sentMessages.add(messageCount, ofSend(send));
  }

  /** @internal */
  withdrawn({ connection, topic, count }: WithdrawalReport): void {
    this.withdrawals.add(count, ofSend({ connection, topic, kind: 'send', failure: undefined }));
  }

  sending(send: MeasuredSend, durationSec: number): void {
    this.operationDuration.record(durationSec, ofSend(send));
  }
}

const failed = (failure: string | undefined): MeteredAttributes => (failure === undefined ? {} : { [Messaging.ERROR_TYPE]: failure });

function ofCall({ connection, group, topic, failure }: MeasuredCall): MeteredAttributes {
  const operation = operationAttributes('process', 'process', topic);
  return { ...operation, [Messaging.GROUP]: group, [CONNECTION_NAME]: connection, ...failed(failure) };
}

function ofSend({ connection, kind, topic, failure }: MeasuredSend): MeteredAttributes {
  return { ...operationAttributes(kind, 'send', topic), [CONNECTION_NAME]: connection, ...failed(failure) };
}
