import { dlqTopic, type LetterStates } from '../../protocol/index.js';
import type { AdminCallLimits } from '../admin/admin-call.js';
import { mapConcurrently } from '../admin/cluster-result.js';
import { type MessagePage, MessageScan, type ScanRange } from '../admin/message-scan.js';
import type { BrowseOptions } from '../admin/messages.js';
import { noticesOf, type ResultNotice } from '../admin/notices.js';
import type { QueueRange, TopicQueue } from '../admin/store-reader.js';
import { isNoPermission } from '../errors.js';
import type { ReceivedMessage } from '../message-types.js';
import { type DeadLetter, type DeadLetterState, letterWithState } from './dead-letter.js';
import { type DeadLetterSelection, letterTest } from './redrive-options.js';
import { StateLog, type StateLogParts } from './state-log.js';

export interface DeadLetterBrowseOptions extends BrowseOptions, Pick<DeadLetterSelection, 'select'> {
  /** Only letters in this state. One whose state the user may not read counts as pending. */
  readonly state?: DeadLetterState | undefined;
}

export const statesUnread: ResultNotice = {
  kind: 'assumed',
  source: 'dead letters',
  message: 'you may not read which dead letters were resent or dismissed, so some of those may count as pending',
};

/** @returns undefined for a user who may not read them */
export async function readStates(
  parts: StateLogParts,
  group: string,
  letters: QueueRange,
  limits: AdminCallLimits,
): Promise<LetterStates | undefined> {
  try {
    return (await StateLog.read(parts, group, letters, limits)).states;
  } catch (error) {
    if (isNoPermission(error)) return undefined;
    throw error;
  }
}

/** The copy of an old letter may lie after the end of a period. Every copy has a mark. */
const withCopies = (inPeriod: QueueRange, states: LetterStates | undefined, { maxOffset }: TopicQueue): QueueRange => ({
  ...inPeriod,
  to: Math.max(inPeriod.to, Math.min(states?.marks.at(-1)?.to ?? 0, maxOffset)),
});

export async function browseLetters(
  parts: StateLogParts,
  group: string,
  options: DeadLetterBrowseOptions,
): Promise<MessagePage<DeadLetter>> {
  const { store } = parts;
  const { state, queue: only } = options;
  const topic = dlqTopic(group);
  const scan = new MessageScan<DeadLetter>(store, options);
  const isChosen = letterTest(options);
  const notices: ResultNotice[] = [];
  const rangeOf = async (address: string, stored: TopicQueue): Promise<ScanRange<DeadLetter>> => {
    const inPeriod = await store.rangeInPeriod(address, stored, options);
    const states = await readStates(parts, group, { ...inPeriod, from: stored.minOffset, to: stored.maxOffset }, options);
    const range = withCopies(inPeriod, states, stored);
    if (states === undefined && range.to > range.from) notices.push(statesUnread);
    const select = async (message: ReceivedMessage) => {
      const letter = letterWithState(group, message, states);
      return letter !== undefined && (await isChosen(letter)) ? letter : undefined;
    };
    if (state === undefined)
      return { ...range, select, skipped: { has: (queueOffset) => states?.statusAt(queueOffset).state === 'superseded' } };
    const spans = states?.spansIn(range, state) ?? (state === 'pending' ? [range] : []);
    const skipped = { has: (queueOffset: number) => (states?.statusAt(queueOffset).state ?? 'pending') !== state };
    return { ...range, from: spans[0]?.from ?? range.to, to: spans.at(-1)?.to ?? range.to, skipped, select };
  };
  const ranges = await parts.call.across({ topic, brokerName: only?.brokerName }, options, async ({ address }) => {
    const queues = (await store.queues(address, topic, options)).filter(({ queue }) => !only || queue.queueId === only.queueId);
    return mapConcurrently(queues, (stored) => rangeOf(address, stored));
  });
  return scan.run({ ...ranges, ...noticesOf(ranges.notices, notices) });
}
