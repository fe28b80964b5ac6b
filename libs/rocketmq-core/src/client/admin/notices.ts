/** Says why a result is incomplete or uncertain, although no broker has failed. */
export interface ResultNotice {
  /**
   * - `denied`: the user may not read a part of what the call covers.
   * - `truncated`: a limit or a missing index has ended the search, so there may be more.
   * - `assumed`: a value could not be read, and the result has a substitute for it.
   * - `stopped`: a broker that may have a part of the result is not running.
   */
  readonly kind: 'denied' | 'truncated' | 'assumed' | 'stopped';
  /** The broker, topic or group that the notice concerns, or a word such as `topics` if it concerns several. */
  readonly source: string;
  /** A sentence for the user. It contains nothing that the user may not read. */
  readonly message: string;
}

export interface WithNotices {
  /** Missing if there is nothing to report. */
  readonly notices?: readonly ResultNotice[];
}

/** The field for a result, with each notice once. */
export function noticesOf(...notices: readonly (ResultNotice | readonly ResultNotice[] | false | undefined)[]): WithNotices {
  const distinct = new Map(notices.flatMap((notice) => notice || []).map((notice) => [notice.message, notice]));
  return distinct.size === 0 ? {} : { notices: [...distinct.values()] };
}

/** For the methods that return a plain list. The field is not enumerable, so the list still equals one with the same items. */
export function listWithNotices<T>(items: T[], { notices }: WithNotices): readonly T[] & WithNotices {
  return notices === undefined ? items : Object.defineProperty(items, 'notices', { value: notices });
}

export const stoppedNotice = (brokerName: string): ResultNotice => ({
  kind: 'stopped',
  source: brokerName,
  message: `broker ${brokerName} is not running, so lists and counts do not include its data`,
});

/** @param noun in the singular */
export const deniedNotice = (noun: 'topic' | 'group', count: number): ResultNotice | false =>
  count > 0 && {
    kind: 'denied',
    source: `${noun}s`,
    message: `${count} ${count === 1 ? `${noun} was` : `${noun}s were`} left out, because you may not read ${count === 1 ? 'it' : 'them'}`,
  };

export const truncatedNotice: ResultNotice = {
  kind: 'truncated',
  source: 'messages',
  message:
    'the search has reached its limit of messages or bytes, so there may be more matches: narrow it to one topic and a shorter period',
};

export const unindexedNotice = (address: string): ResultNotice => ({
  kind: 'truncated',
  source: address,
  message: `the broker at ${address} cannot look up keys and ids, because it has messageIndexEnable=false`,
});

/** @returns the notice among these which says that the broker has no index */
export const findUnindexed = (notices: readonly ResultNotice[], address: string): ResultNotice | undefined =>
  notices.find(({ message }) => message === unindexedNotice(address).message);
