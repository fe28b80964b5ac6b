import { optional } from '../definition/command.js';
import type { Session } from '../definition/session.js';
import { name } from '../definition/values.js';

export type BrokerScope = Awaited<ReturnType<Session['admin']['cluster']['scope']>>;

export const brokerNameOption = optional('', name, 'limit the command to this broker or replica set');

export const namesOf = (brokers: readonly { readonly brokerName: string }[]): string[] => brokers.map(({ brokerName }) => brokerName);

/** The option that limits a command to a broker that it has missed. */
export const onlyAbsent = ({ absent }: BrokerScope): string => `--brokerName ${absent.length === 1 ? namesOf(absent).join() : '<name>'}`;

/** Only the operator can tell whether a name server that forgets stopped brokers has listed them all. */
export function noteReach({ output }: Session, { knowsStopped, masters }: BrokerScope): void {
  if (!knowsStopped && masters.length > 0)
    output.note(`the command covers only ${namesOf(masters).join(', ')}; this name server does not report brokers that are stopped`);
}

/** Ends a change that is wrong unless it has reached every broker. @param finish what to do when an absent broker is back */
export function reportAbsent(session: Session, scope: BrokerScope, finish = `repeat the command with ${onlyAbsent(scope)}`): void {
  noteReach(session, scope);
  const error = scope.shortfall(finish);
  if (error !== undefined) session.fail(error);
}

/** Ends the creation of a topic or group, which succeeds without the absent brokers so that deployments do not fail. */
export function warnOfAbsent(session: Session, scope: BrokerScope, command: string): void {
  noteReach(session, scope);
  const finish = `run ${command} with the same settings and ${onlyAbsent(scope)}`;
  if (scope.absent.length > 0) session.output.note(scope.explain('nothing was created or updated there', finish));
}

export function warnOfStopped(session: Session, { stopped }: BrokerScope): void {
  for (const source of namesOf(stopped))
    session.notice({ kind: 'stopped', source, message: `broker ${source} is not running, so it is not listed` });
}
