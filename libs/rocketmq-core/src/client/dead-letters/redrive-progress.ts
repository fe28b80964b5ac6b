import { lengthOf, type LetterStates, type MessageQueue, type Span } from '../../protocol/index.js';
import type { OffsetAdmin } from '../admin/offsets.js';
import type { QueueRange } from '../admin/store-reader.js';
import type { DeadLetterPlace } from './dead-letter.js';
import type { RedriveSettings } from './redrive-options.js';
import type { StateLog } from './state-log.js';

/** Which letters of a queue a redrive reads, and where it stores what it has done. */
export interface RedriveProgress {
  readonly queue: MessageQueue;
  /** Fixed at the start of the run, so that a message which fails again meanwhile is left to the next one. */
  readonly spans: readonly Span[];
  /** Pending letters that the run does not read, because an earlier one has passed them. */
  readonly passedOverCount?: number;
  readonly states?: LetterStates;
  beforeSend?(): Promise<void>;
  /** @param queueOffsets in ascending order @param firstUnsent that of a letter among them whose send has failed */
  resent(queueOffsets: readonly number[], firstUnsent: number | undefined): Promise<void>;
  /** The run has dealt with all letters below the offset. */
  passed(queueOffset: number): Promise<void>;
  finish?(): Promise<void>;
}

/** @param queueOffsets in ascending order */
function spansOf(queueOffsets: readonly number[]): Span[] {
  const spans: { from: number; to: number }[] = [];
  for (const offset of queueOffsets) {
    const last = spans.at(-1);
    if (last?.to === offset) last.to += 1;
    else spans.push({ from: offset, to: offset + 1 });
  }
  return spans;
}

/** The parts of a range at the places, in order; without places the whole range. */
export function spansAt({ queue, from, to }: QueueRange, places: readonly DeadLetterPlace[] | undefined): Span[] {
  if (places === undefined) return [{ from, to }];
  const here = places.filter(({ brokerName, queueId }) => brokerName === queue.brokerName && queueId === queue.queueId);
  const offsets = [...new Set(here.map(({ queueOffset }) => queueOffset))].filter((offset) => offset >= from && offset < to);
  return spansOf(offsets.sort((a, b) => a - b));
}

/** Reads and changes the states of the letters. */
export function progressByStates(log: StateLog, { from, places }: RedriveSettings, stateAt: number): RedriveProgress {
  const { states, letters } = log;
  const taken = from === 'first' ? (['pending', 'resent'] as const) : (['pending'] as const);
  const movesOffset = from !== 'pending' && places === undefined;
  return {
    queue: letters.queue,
    spans: spansAt(letters, places).flatMap((span) => (from === 'progress' ? states.unreadIn(span) : states.spansIn(span, ...taken))),
    passedOverCount: from === 'progress' ? lengthOf(states.spansIn(letters, 'pending')) - lengthOf(states.unreadIn(letters)) : 0,
    states,
    beforeSend: () => log.assertWritable(),
    resent: (queueOffsets) => log.mark(spansOf(queueOffsets).map((span) => ({ ...span, state: 'resent', stateAt }))),
    passed: (queueOffset) => (movesOffset ? log.pass(queueOffset) : Promise.resolve()),
    finish: () => log.finish(),
  };
}

/** For a run with another `progressGroup`, which has only the offset of that group. */
export async function progressByOffset(
  offsets: Pick<OffsetAdmin, 'consumerOffset' | 'commit'>,
  letters: QueueRange,
  { from, places, progressGroup }: RedriveSettings,
): Promise<RedriveProgress> {
  const { queue } = letters;
  const committed = from === 'first' ? undefined : await offsets.consumerOffset(progressGroup, queue);
  let reached = -1;
  const passed = async (queueOffset: number) => {
    if (queueOffset <= reached) return;
    await offsets.commit(progressGroup, queue, queueOffset);
    reached = queueOffset;
  };
  const spans = spansAt({ ...letters, from: Math.max(letters.from, committed ?? 0) }, places);
  return {
    queue,
    spans,
    passed,
    resent: (queueOffsets, firstUnsent = Infinity) => passed(Math.min(Math.max(...queueOffsets) + 1, firstUnsent)),
  };
}
