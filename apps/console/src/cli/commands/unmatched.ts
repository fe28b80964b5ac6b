import { nearestName } from 'rocketmq-core/internal/base';
import { UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';

const SHOWN_MAX = 20;

/**
 * Says that a deletion has found nothing, and what exists instead. That is no failure, because scripts repeat deletions.
 * @throws UsageError if the name is a list
 */
export function noteUnmatched({ output }: Session, noun: string, name: string, existing: Iterable<string>): void {
  if (name.includes(',')) throw new UsageError(`there is no ${noun} ${name}: run the command once for each name`);
  const all = [...new Set(existing)].sort();
  const names = [...new Set([nearestName(name, all) ?? [], all].flat())];
  const more = names.length > SHOWN_MAX ? ` and ${names.length - SHOWN_MAX} more` : '';
  const others = names.length === 0 ? '' : `; these exist: ${names.slice(0, SHOWN_MAX).join(', ')}${more}`;
  output.note(`there is no ${noun} ${name} to delete${others}`);
}
