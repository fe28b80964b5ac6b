import { parseSwitch } from 'rocketmq-core/internal/client';
import { Messaging, CONNECTION_NAME, PREFIX } from './messaging-attributes.js';
import { METER, type GaugeCallback, type MetricsApi } from './metrics-api.js';

/** One measured value of a consumer group. */
export interface GroupFigure {
  /** Name of the connection. */
  readonly connection: string;
  readonly group: string;
  readonly value: number;
}

/** The current figures of an application's groups; empty before its start and after its end. */
export interface GroupFigures {
  /** How many calls of listeners run. */
  running(): Promise<readonly GroupFigure[]>;
  /** How many listeners an outage has paused. */
  paused(): Promise<readonly GroupFigure[]>;
  /** How many messages wait, over all members of the group, as the brokers count them. Without a figure for a cluster that does not answer. */
  lag(): Promise<readonly GroupFigure[]>;
}

/**
 * Adds gauges of the groups, which are read whenever metrics are collected.
 * @returns removes the gauges: a meter outlives the applications of its process
 */
export function observeGroups({ metrics, lag = true }: MetricsApi, figures: GroupFigures): () => void {
  const meter = metrics.getMeter(METER);
  const gauge = (
    name: string,
    settings: { readonly description: string; readonly unit: string },
    read: () => Promise<readonly GroupFigure[]>,
  ) => {
    const made = meter.createObservableGauge(name, settings);
    const callback: GaugeCallback = async (result) => {
      for (const { connection, group, value } of await read()) {
        result.observe(value, { [Messaging.SYSTEM]: 'rocketmq', [Messaging.GROUP]: group, [CONNECTION_NAME]: connection });
      }
    };
    made.addCallback(callback);
    return () => made.removeCallback(callback);
  };
  const running = { description: 'Listener calls in progress', unit: '{call}' };
  const paused = { description: 'Listeners that are paused by an outage', unit: '{listener}' };
  const waiting = { description: 'Messages waiting to be consumed by a group, across all of its members', unit: '{message}' };
  const endings = [
    gauge(`${PREFIX}.group.running`, running, () => figures.running()),
    gauge(`${PREFIX}.group.paused_listeners`, paused, () => figures.paused()),
    ...(parseSwitch(lag) ? [gauge(`${PREFIX}.group.lag`, waiting, () => figures.lag())] : []),
  ];
  return () => {
    for (const end of endings) end();
  };
}
