import { type Clock, Cooldown, type Logger } from '../../runtime/index.js';
import type { CallRefused } from '../errors.js';
import { type BrokerScope, namesOf, REPEAT_THERE } from './broker-scope.js';
import { stoppedNotice } from './notices.js';

const QUIET_MS = 60_000;

/** Warns of the operations that succeed without an absent broker, with the field `absentBroker`, or without their topic, group or messages. */
export class AbsenceLog {
  private readonly warnings: Cooldown;

  constructor(private readonly parts: { readonly clock: Clock; readonly logger: Logger }) {
    this.warnings = new Cooldown(parts.clock, QUIET_MS);
  }

  /** Health checks and metrics read all the time, so each broker is named at most once a minute. */
  read({ stopped }: BrokerScope): void {
    for (const absentBroker of namesOf(stopped)) {
      if (!this.warnings.tryStart(absentBroker)) continue;
      this.parts.logger.log('warn', stoppedNotice(absentBroker).message, { absentBroker });
    }
  }

  /** All names share one limit, because an application may ask for any number of them. */
  async unknownName(lookUp: () => Promise<CallRefused | undefined>): Promise<void> {
    if (this.warnings.isActive()) return;
    // The lag is already known, so the lookup for its warning must not fail the call.
    const refusal = await lookUp().catch(() => undefined);
    if (refusal !== undefined && this.warnings.tryStart()) this.parts.logger.log('warn', `the lag is 0 because ${refusal.remark}`);
  }

  /** @param expiredBefore the time from which the broker has all messages, in milliseconds since the epoch */
  expired(reset: { readonly group: string; readonly topic: string; readonly brokerName: string }, expiredBefore: number): void {
    const { group, topic, brokerName } = reset;
    const gap = `retention has deleted the messages of the topic ${topic} on ${brokerName} from before ${new Date(expiredBefore).toISOString()}`;
    this.parts.logger.log('warn', `the group ${group} was reset to a time before the oldest message: ${gap}`, { ...reset, expiredBefore });
  }

  created(subject: string, scope: BrokerScope): void {
    if (scope.absent.length === 0) return;
    const text = scope.explain(`${subject} was not created or updated there`, REPEAT_THERE);
    this.parts.logger.log('warn', text, { absentBroker: namesOf(scope.absent).join() });
  }
}
