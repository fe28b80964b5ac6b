import type { MessageExt, Span } from '../../protocol/index.js';
import type { QueuePage } from '../reading/queue-reader.js';
import type { RedriveProgress } from './redrive-progress.js';

const PAGE = 32;

interface CursorParts {
  readonly read: (queueOffset: number, countMax: number) => Promise<QueuePage>;
  /** Records that the run has dealt with all letters below the offset. */
  readonly passed: (queueOffset: number) => void;
}

/** Walks through the letters that a redrive reads in one queue, and records its position after each page. */
export class LetterCursor {
  private page: MessageExt[] = [];
  private spanIndex = 0;
  private offset = 0;
  private hasMoved = false;

  constructor(
    readonly progress: RedriveProgress,
    private readonly parts: CursorParts,
  ) {}

  /** @returns the next letter, or undefined at the end or if `isOver` */
  async peek(isOver: () => boolean): Promise<MessageExt | undefined> {
    while (this.page.length === 0 && !isOver()) {
      this.notePosition();
      const span = this.progress.spans[this.spanIndex];
      if (span === undefined) break;
      if (!(await this.readPage(span))) this.spanIndex += 1;
    }
    return this.page[0];
  }

  /** Moves past the letter that `peek` has returned. */
  advance(): void {
    const letter = this.page.shift();
    if (letter !== undefined) this.moveTo(letter.queueOffset + 1);
  }

  notePosition(): void {
    if (this.hasMoved) this.parts.passed(this.offset);
    this.hasMoved = false;
  }

  /** @returns false at the end of the span */
  private async readPage({ from, to }: Span): Promise<boolean> {
    const start = Math.max(from, this.offset);
    if (start >= to) return false;
    const { messages, nextOffset } = await this.parts.read(start, Math.min(PAGE, to - start));
    this.page = messages.filter(({ queueOffset }) => queueOffset < to);
    if (this.page.length > 0) return true;
    // At a gap the page is empty, and the broker names the next offset.
    if (nextOffset > start) this.moveTo(Math.min(nextOffset, to));
    return nextOffset > start;
  }

  private moveTo(queueOffset: number): void {
    this.offset = queueOffset;
    this.hasMoved = true;
  }
}
