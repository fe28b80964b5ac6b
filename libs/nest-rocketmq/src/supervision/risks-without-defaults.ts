/** What the option `defaults` prevents, the most harmful first. */
const RISKS = {
  bypass: 'Ordinary queries do not join the open transaction, so a retry repeats their writes.',
  sends: 'A message that is sent inside a transaction leaves before the commit, and a rollback does not withdraw it.',
  recovery: 'A restored database can repeat effects in other services, and a new name server address can reorder the outbox.',
  snapshot: 'On MySQL, all reads of an idempotent listener share one snapshot, so code that takes a lock may still read stale rows.',
  inner: 'The rollback and the local settings of an inner transaction affect the whole transaction.',
  locks: 'An advisory lock can be released before the writes that it protects have been committed.',
  keyless: 'If the key function of @Idempotent returns nothing, the listener runs without a transaction.',
  conflicts: 'A deadlock or a serialization failure uses up an attempt of the message.',
  slots: 'One slow idempotent listener can occupy all transaction slots.',
  requests: 'A request is handled even if its caller has stopped waiting, and a deployment can repeat it.',
  patterns: "Streams and errors of @EventPattern and @MessagePattern handlers do not behave as they do with Nest's own transports.",
};

export type Risk = keyof typeof RISKS;

/** @returns undefined if there is no risk */
export function riskWarning(connection: string, risks: readonly Risk[]): string | undefined {
  const texts = Object.entries(RISKS).flatMap(([risk, text]) => (risks.includes(risk as Risk) ? [text] : []));
  if (texts.length === 0) return undefined;
  return `the connection "${connection}" keeps the behavior of earlier releases. ${texts.join(' ')} To prevent this, set defaults: '0.6' in RocketMQModule`;
}
