// These warnings describe code that is usually a mistake. If the code is intended, no change to it would remove the warning, so each has a name.
import { Logger } from '@nestjs/common';
import { InvalidInput } from 'rocketmq-core/client';

const NAMES = [
  'doubtful-duplicate',
  'event-reply',
  'foreign-reply',
  'json-payload',
  'literal-pattern',
  'missing-idempotency-key',
  'missing-sharding-key',
  'missing-topic',
  'mixed-sharding-keys',
  'ordinary-send',
  'other-database-clients',
  'other-transports',
  'unchecked-payload',
] as const;

/** A segment that NATS, RabbitMQ or MQTT treats as a wildcard, or a part of a Redis glob. */
export const WILDCARD = /(^|[./])[>+#]($|[./])|[*?]|\w\[\^?[\w-]+\]/;

export interface WarningOptions {
  /** The warnings that do not apply to this application. Each warning that can be silenced in this way states its name. Default: none. */
  readonly silencedWarnings?: readonly (typeof NAMES)[number][];
}

/** @throws InvalidInput */
export function checkSilencedWarnings({ silencedWarnings }: WarningOptions): void {
  const given: unknown = silencedWarnings ?? [];
  if (!Array.isArray(given) || !given.every((name) => NAMES.some((known) => known === name)))
    throw new InvalidInput('silencedWarnings', `silencedWarnings must be an array that contains only these names: ${NAMES.join(', ')}`);
}

/** @param context the context of the logger */
export function warnUnlessSilenced(options: WarningOptions, name: (typeof NAMES)[number], context: string, text: string | undefined): void {
  if (text !== undefined && options.silencedWarnings?.includes(name) !== true)
    new Logger(context).warn(`${text}. To silence this warning, add '${name}' to the connection's option silencedWarnings`);
}
