import type { ApplicationProblem } from 'rocketmq-core/client';
import { isAdvisory } from '../supervision/advisory-problems.js';
import { CONNECTION_NAME, Messaging, PREFIX } from './messaging-attributes.js';
import { METER, type GaugeCallback, type MetricsApi } from './metrics-api.js';

interface MeasuredConnection {
  readonly name: string;
  readonly problems: { read(): Promise<{ readonly problems: readonly ApplicationProblem[] }> };
}

interface ProblemCount {
  readonly labels: { readonly connection: string; readonly kind: string; readonly group: string };
  value: number;
}

export const PROBLEMS_DESCRIPTION = 'Current problems of the application, by kind';

/** Returns a function that counts the problems. One that has ended counts as 0, because OpenTelemetry would keep exporting its last value. */
export function problemCounter(connection: MeasuredConnection): () => Promise<readonly ProblemCount[]> {
  const counts = new Map<string, ProblemCount>();
  const add = (kind: string, group: string, more: number) => {
    const key = `${kind} ${group}`;
    counts.set(key, { labels: { connection: connection.name, kind, group }, value: (counts.get(key)?.value ?? 0) + more });
  };
  // With this series, a dashboard can tell a healthy application from one that is not scraped.
  add('connection', '', 0);
  return async () => {
    const { problems } = await connection.problems.read();
    for (const count of counts.values()) count.value = 0;
    for (const problem of problems) if (!isAdvisory(problem)) add(problem.kind, problem.group ?? '', 1);
    return [...counts.values()];
  };
}

/** @returns the function that removes the gauge */
export function observeProblems({ metrics }: MetricsApi, connection: MeasuredConnection): () => void {
  const gauge = metrics
    .getMeter(METER)
    .createObservableGauge(`${PREFIX}.problems`, { description: PROBLEMS_DESCRIPTION, unit: '{problem}' });
  const count = problemCounter(connection);
  const common = { [Messaging.SYSTEM]: 'rocketmq', [CONNECTION_NAME]: connection.name };
  const callback: GaugeCallback = async (result) => {
    for (const { labels, value } of await count())
      result.observe(value, { ...common, [Messaging.GROUP]: labels.group, [`${PREFIX}.kind`]: labels.kind });
  };
  gauge.addCallback(callback);
  return () => gauge.removeCallback(callback);
}
