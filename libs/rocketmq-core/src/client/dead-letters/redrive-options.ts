import { InvalidInput } from '../errors.js';
import { progressGroupOf } from '../reserved-names.js';
import { ranged, parseSwitch } from '../config/ranges.js';
import { type MessageCriteria, messageTest } from '../reading/message-criteria.js';
import type { DeadLetter, DeadLetterPlace } from './dead-letter.js';
import type { RedriveTarget } from './redriven-payload.js';

/**
 * What a redrive did with a dead letter. `redriven`: it was resent. `left`: the options exclude it. `unroutable`: the message does not say which
 * topic it was sent to.
 */
export type RedriveFate = 'redriven' | 'left' | 'unroutable';

/** A dead letter must meet all conditions. */
export interface DeadLetterSelection extends MessageCriteria {
  /** Only the letters at these places. */
  readonly places?: readonly DeadLetterPlace[] | undefined;
  /** Only the letters on these brokers. */
  readonly brokerNames?: readonly string[] | undefined;
  /** Only messages for which the function returns true. */
  readonly select?: (letter: DeadLetter) => boolean | Promise<boolean>;
}

/** Selects dead letters and says where to send them. */
export interface RedriveOptions extends DeadLetterSelection {
  /** The receivers of the messages: `group` (default) is the group that failed, `topic` every group that consumes the original topic. */
  readonly to?: RedriveTarget;
  /**
   * With `to: 'topic'`, also resends messages that are more than a day old. Other groups handle them again if their idempotency keys have expired.
   * Default false: the run fails at the first such message.
   */
  readonly allowAged?: boolean;
  /** Ends the run after this number of resent messages. Default: no limit. */
  readonly limit?: number;
  /** Most resent messages per second, above 0. Default: as fast as the brokers answer. */
  readonly ratePerSecond?: number;
  /** Only counts the messages, without sending any. */
  readonly dryRun?: boolean;
  /**
   * - `pending` (default with `places`): all pending letters.
   * - `progress` (default): the pending letters after those that earlier runs with `progress` or `first` have read, selected or not, and the
   *   restored ones.
   * - `first`: the pending and the resent letters.
   */
  readonly from?: 'pending' | 'progress' | 'first';
  /**
   * The group whose committed offset stores the progress. Default `<group>_redrive`. Use another name for a selection that should go through all dead
   * letters independently: such a run neither reads nor changes their states.
   */
  readonly progressGroup?: string;
  /** Called for each message in order, when its outcome is stored. The run waits for the returned promise. */
  readonly onEach?: (letter: DeadLetter, fate: RedriveFate) => void | Promise<void>;
  /** Ends the run when the messages that it has already chosen are sent, which are at most 32. */
  readonly signal?: AbortSignal;
}

/** The result of a redrive. */
export interface RedriveResult {
  /** Messages that were read. */
  readonly seen: number;
  readonly redriven: number;
  readonly left: number;
  readonly unroutable: number;
  /** Those of the `redriven` messages that need `allowAged`. A dry run counts them without that option. Missing if none. */
  readonly aged?: number;
  /**
   * Why the run ended. `all`: it has passed every dead letter that was stored when it began. `failed`: `error` has the reason; the next run continues
   * after the last resent message.
   */
  readonly ended: 'all' | 'limit' | 'aborted' | 'failed';
  readonly error?: Error;
}

export interface RedriveSettings extends Omit<RedriveOptions, 'limit' | 'to' | 'from' | 'dryRun' | 'progressGroup'> {
  readonly group: string;
  readonly isChosen: (letter: DeadLetter) => boolean | Promise<boolean>;
  /** False with another progress group. */
  readonly usesStates: boolean;
  readonly to: RedriveTarget;
  readonly from: NonNullable<RedriveOptions['from']>;
  readonly dryRun: boolean;
  readonly allowAged: boolean;
  readonly limit: number;
  readonly progressGroup: string;
}

/** @throws InvalidInput */
export function redriveSettings(group: string, options: RedriveOptions): RedriveSettings {
  const {
    ratePerSecond,
    limit,
    places,
    to = 'group',
    from = places ? 'pending' : 'progress',
    progressGroup = progressGroupOf(group),
  } = options;
  const usesStates = progressGroup === progressGroupOf(group);
  if (from === 'pending' && !usesStates)
    throw new InvalidInput(
      'progressGroup',
      'a custom progressGroup cannot be used to select pending dead letters: only the default progress group records which dead letters are pending',
    );
  if (ratePerSecond !== undefined && !(ratePerSecond > 0))
    throw new InvalidInput('ratePerSecond', `ratePerSecond is ${ratePerSecond}, but must be greater than 0`);
  return {
    ...options,
    group,
    isChosen: letterTest(options),
    usesStates,
    to,
    from,
    limit: ranged('limit', limit, Number.MAX_SAFE_INTEGER, [1, Number.MAX_SAFE_INTEGER]),
    dryRun: parseSwitch(options.dryRun ?? false),
    allowAged: parseSwitch(options.allowAged ?? false),
    progressGroup,
  };
}

/** Does not compare `places`, which decide what is read. @throws InvalidInput */
export function letterTest({ select, places = [], ...criteria }: DeadLetterSelection): RedriveSettings['isChosen'] {
  for (const { queueOffset } of places) ranged('places', queueOffset, 0, [0, Number.MAX_SAFE_INTEGER]);
  const meetsCriteria = messageTest(criteria);
  return (letter) => meetsCriteria(letter.message) && (select === undefined || select(letter));
}
