import type { LoggerService } from '@nestjs/common';

/**
 * Adds each warning and error to the list, as JSON. It is meant for tests that share a broker, whose summary of repeated refusals comes a minute after
 * the test that caused them. The summary is therefore left out. The first refusal of each kind is logged at once, and is added.
 */
export function warningLogger(warnings: string[]): LoggerService {
  const warn = (text: unknown) => String(text).startsWith('further requests were refused') || warnings.push(JSON.stringify(text));
  return { log: () => undefined, warn, error: warn };
}
