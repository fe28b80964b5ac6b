// The format and its reasons: docs/formats/dead-letter-states.md.
import type { MessageExt } from '../message/message.js';
import { LetterStates } from './letter-states.js';
import { parseStateRecord, type Span, type StateRecord } from './state-record.js';

/** The stored offsets of a queue of dead letters. */
interface StoredLetters extends Span {
  readonly queueId: number;
  /** The physical offset of the oldest letter. */
  readonly physicalStart: number;
}

/** Collects the records that decide the states in one queue of dead letters. Clients and brokers must come to the same states. */
export class StateHistory {
  /** Newest first. */
  private readonly records: StateRecord[] = [];

  constructor(private readonly letters: StoredLetters) {}

  get length(): number {
    return this.records.length;
  }

  /** Takes the next older messages of the state topic, oldest first. @returns false when no earlier message is needed */
  addPage(messages: readonly Pick<MessageExt, 'physicalOffset' | 'body'>[]): boolean {
    for (const { physicalOffset, body } of messages.toReversed()) {
      // Such a record is about letters that are gone. After a deletion of their topic, new letters have the same offsets.
      if (physicalOffset < this.letters.physicalStart) return false;
      const record = parseStateRecord(body);
      if (record?.queueId !== this.letters.queueId) continue;
      this.records.push(record);
      if (record.isSnapshot && (record.from ?? 0) <= this.letters.from) return false;
    }
    return true;
  }

  /**
   * Apache 4.9 keeps the offsets of a deleted topic, which would make new letters look resent. Only for a queue without a record about its letters:
   * if it still has its first letter, all earlier records were about another topic of the same name.
   * @param recordsEnd the end of the state topic's queue
   */
  isStale(redriveOffset: number, recordsEnd: number): boolean {
    const { from, to } = this.letters;
    return this.records.length === 0 && (redriveOffset > to || (redriveOffset > 0 && from === 0 && recordsEnd > 0));
  }

  statesWith(redriveOffset: number): LetterStates {
    const states = new LetterStates(redriveOffset);
    for (const { marks } of this.records.toReversed()) for (const mark of marks) if (mark.to > this.letters.from) states.add(mark);
    return states;
  }
}
