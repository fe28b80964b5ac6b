import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { GroupFigure, GroupFigures } from '../../telemetry/group-gauges.js';
import type { RocketMQListenerRegistry } from './listener.registry.js';

export interface Measured {
  readonly connection: RocketMQConnection;
  readonly registry: RocketMQListenerRegistry;
}

type ValueOf = (registry: RocketMQListenerRegistry, group: string) => number | Promise<number>;

/** Reads the figures of all groups that have listeners in this process. */
export class RegisteredGroups implements GroupFigures {
  constructor(private readonly measured: readonly Measured[]) {}

  running(): Promise<readonly GroupFigure[]> {
    return this.figures((registry, group) => runningOf(registry, group));
  }

  paused(): Promise<readonly GroupFigure[]> {
    return this.figures((registry, group) => registry.list().filter((one) => one.group === group && one.outage !== undefined).length);
  }

  lag(): Promise<readonly GroupFigure[]> {
    return this.figures((registry, group) => registry.lag(group));
  }

  private async figures(valueOf: ValueOf): Promise<readonly GroupFigure[]> {
    const groups = this.measured.flatMap(({ connection: { name, status }, registry }) =>
      status.hasStarted ? groupsOf(registry).map((group) => ({ connection: name, registry, group })) : [],
    );
    const figures = await Promise.all(groups.map(({ connection, registry, group }) => figureOf({ connection, group }, registry, valueOf)));
    return figures.flat();
  }
}

function runningOf(registry: RocketMQListenerRegistry, group: string): number {
  const listeners = registry.list().filter((listener) => listener.group === group);
  return listeners.reduce((sum, { running }) => sum + running, 0);
}

/** The groups that have listeners in this process. */
export function groupsOf(registry: RocketMQListenerRegistry): readonly string[] {
  return [...new Set(registry.list().flatMap(({ group, state }) => (state === 'excluded' ? [] : [group])))];
}

async function figureOf(
  about: Omit<GroupFigure, 'value'>,
  registry: RocketMQListenerRegistry,
  valueOf: ValueOf,
): Promise<readonly GroupFigure[]> {
  try {
    return [{ ...about, value: await valueOf(registry, about.group) }];
  } catch {
    // A cluster that does not answer must not hide the figures of the others.
    return [];
  }
}
