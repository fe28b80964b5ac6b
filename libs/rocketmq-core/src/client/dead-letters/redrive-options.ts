import { InvalidInput } from '../errors.js';
import { ranged } from '../config/ranges.js';
import type { ReceivedMessage } from '../message-types.js';
import { type MessageCriteria, messageTest } from '../reading/message-criteria.js';
import type { DeadLetter } from './dead-letter.js';
import type { RedriveTarget } from './redriven-payload.js';

/**
 * What a redrive did with a dead letter. `redriven`: it was resent. `left`: the options exclude it. `unroutable`: the message does not say which
 * topic it was sent to.
 */
export type RedriveFate = 'redriven' | 'left' | 'unroutable';

/** Selects dead letters and says where to send them. */
export interface RedriveOptions extends MessageCriteria {
  /** The receivers of the messages: `group` (default) is the group that failed, `topic` every group that consumes the original topic. */
  readonly to?: RedriveTarget;
  /** Only messages for which the function returns true. */
  readonly select?: (letter: DeadLetter) => boolean | Promise<boolean>;
  /** Ends the run after this number of resent messages. Default: no limit. */
  readonly limit?: number;
  /** Most resent messages per second, above 0. Default: as fast as the brokers answer. */
  readonly ratePerSecond?: number;
  /** Only counts the messages, without sending any. */
  readonly dryRun?: boolean;
  /** `progress` (default): continue after earlier redrives. `first`: start with the first dead letter that is still stored. */
  readonly from?: 'progress' | 'first';
  /**
   * The group whose committed offset stores the progress. Default `<group>_redrive`. Use another name for a selection that should go through all dead
   * letters independently.
   */
  readonly progressGroup?: string;
  /** Called after each message; the run waits for the returned promise. */
  readonly onEach?: (letter: DeadLetter, fate: RedriveFate) => void | Promise<void>;
  /** Ends the run after the current message. */
  readonly signal?: AbortSignal;
}

/** The result of a redrive. */
export interface RedriveResult {
  /** Messages that were read. */
  readonly seen: number;
  readonly redriven: number;
  readonly left: number;
  readonly unroutable: number;
  /**
   * Why the run ended. `all`: it has passed every dead letter that was stored when it began. `failed`: `error` has the reason; the next run continues
   * after the last resent message.
   */
  readonly ended: 'all' | 'limit' | 'aborted' | 'failed';
  readonly error?: Error;
}

export interface RedriveSettings extends Omit<RedriveOptions, 'limit' | 'to' | 'from' | 'dryRun' | 'progressGroup'> {
  readonly group: string;
  readonly meetsCriteria: (message: ReceivedMessage) => boolean;
  readonly to: RedriveTarget;
  readonly from: 'progress' | 'first';
  readonly dryRun: boolean;
  readonly limit: number;
  readonly progressGroup: string;
}

export const progressGroupOf = (group: string): string => `${group}_redrive`;

/** @throws InvalidInput */
export function redriveSettings(group: string, options: RedriveOptions): RedriveSettings {
  const { ratePerSecond, limit, to = 'group', from = 'progress' } = options;
  if (ratePerSecond !== undefined && !(ratePerSecond > 0)) throw new InvalidInput('ratePerSecond', `${ratePerSecond} is not a valid rate`);
  return {
    ...options,
    group,
    meetsCriteria: messageTest(options),
    to,
    from,
    limit: ranged('limit', limit, Number.MAX_SAFE_INTEGER, [1, Number.MAX_SAFE_INTEGER]),
    dryRun: options.dryRun ?? false,
    progressGroup: options.progressGroup ?? progressGroupOf(group),
  };
}

export async function isChosen({ meetsCriteria, select }: RedriveSettings, letter: DeadLetter): Promise<boolean> {
  if (!meetsCriteria(letter.message)) return false;
  return select === undefined || (await select(letter));
}
