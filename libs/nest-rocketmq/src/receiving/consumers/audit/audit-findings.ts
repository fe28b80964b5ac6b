import type { ApplicationProblem } from 'rocketmq-core/client';
import type { MissingMessage } from './audit-report.js';

/** The missing messages of one listener in one topic. */
interface Finding {
  first: MissingMessage;
  lastMs: number;
  count: number;
  /** False if there may be more messages than `count`. */
  isExact: boolean;
}

/** What an audit has looked at. */
interface Coverage {
  readonly complete: boolean;
  readonly listeners: readonly string[];
  readonly topics: readonly { readonly topic: string; readonly sinceMs: number }[];
  readonly untilMs: number;
}

function covers({ complete, listeners, topics, untilMs }: Coverage, { first, lastMs }: Finding): boolean {
  const coversStart = topics.some(({ topic, sinceMs }) => topic === first.topic && sinceMs <= first.storedAt.getTime());
  return complete && listeners.includes(first.listener) && coversStart && lastMs <= untilMs;
}

/** Summarizes the messages that a group has passed without effect, for its problems. */
export class AuditFindings {
  private readonly findings = new Map<string, Finding>();

  add(message: MissingMessage): void {
    const [key, storedMs] = [`${message.topic} ${message.listener} ${message.isResentLetter}`, message.storedAt.getTime()];
    this.extend(key, { first: message, lastMs: storedMs, count: 0, isExact: true }).count += 1;
  }

  /** Replaces the findings that an audit has covered with its own. Any other finding stays, and may overlap with a new one. */
  update(found: AuditFindings, coverage: Coverage): void {
    for (const [key, finding] of this.findings) if (covers(coverage, finding)) this.findings.delete(key);
    for (const [key, finding] of found.findings) {
      const isExact = coverage.complete && !this.findings.has(key);
      const merged = this.extend(key, finding);
      [merged.count, merged.isExact] = [Math.max(merged.count, finding.count), isExact];
    }
  }

  /** @param nameInCluster adds the namespace, which the command line does not know */
  problemsOf(group: string, nameInCluster: (name: string) => string): readonly ApplicationProblem[] {
    return [...this.findings.values()].map(({ first: { messageId, keys, topic, storedAt, listener, isResentLetter }, count, isExact }) => {
      const messages = `${isExact ? '' : 'at least '}${count} ${count === 1 ? 'message' : 'messages'}`;
      const time = storedAt.toISOString();
      const repair =
        isResentLetter === true
          ? 'resend the dead letters of the missing messages once more'
          : `run "rocketmq resetOffsetByTime -g ${nameInCluster(group)} -t ${nameInCluster(topic)} -s ${time} --direction backward"`;
      const text =
        `${listener} has passed ${messages} in ${topic} without effect, beginning with ${messageId} at ${time}. ` +
        // A message that was handled before its listener became idempotent has no key either, and a reset would repeat its work.
        `To fix this: confirm in your data that this message had no effect, ${repair}, then audit that period again`;
      return { kind: 'no-effect', text, group, messageId, ...(keys[0] !== undefined && { key: keys[0] }) };
    });
  }

  private extend(key: string, more: Finding): Finding {
    const finding = this.findings.get(key) ?? more;
    if (more.first.storedAt < finding.first.storedAt) finding.first = more.first;
    finding.lastMs = Math.max(finding.lastMs, more.lastMs);
    this.findings.set(key, finding);
    return finding;
  }
}
