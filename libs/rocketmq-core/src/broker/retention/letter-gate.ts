import { COPIED_FORWARD, isCopiedForwardTopic, type Properties, removeProperty } from '../../protocol/index.js';
import type { AppendOutcome, BatchDraft, MessageDraft, MessageStore } from '../../store/index.js';

export type Appender = Pick<MessageStore, 'append' | 'appendThen' | 'appendBatch'>;

/**
 * A new letter may descend from a copy, and must not pass for one. The result shares no memory with the request, so it can wait.
 */
function asNew<T extends Pick<MessageDraft<Properties>, 'properties' | 'body'>>(message: T): T {
  const text = typeof message.properties === 'string' ? message.properties : message.properties.text;
  return { ...message, properties: removeProperty(text, COPIED_FORWARD), body: Buffer.from(message.body) };
}

/** Admits new dead letters and abandoned transactions to the store, and lets them wait while the last older ones are copied forward. */
export class LetterGate implements Appender {
  private closed: { readonly topic: string; readonly waiting: (() => void)[] } | undefined;

  constructor(private readonly store: Appender) {}

  append(draft: MessageDraft): Promise<AppendOutcome> {
    if (!isCopiedForwardTopic(draft.topic)) return this.store.append(draft);
    const letter = asNew(draft);
    return new Promise((resolve) => this.whenOpen(draft.topic, () => resolve(this.store.append(letter))));
  }

  appendThen(draft: MessageDraft<Properties>, done: (outcome: AppendOutcome) => void): void {
    if (!isCopiedForwardTopic(draft.topic)) return this.store.appendThen(draft, done);
    const letter = asNew(draft);
    this.whenOpen(draft.topic, () => this.store.appendThen(letter, done));
  }

  appendBatch(draft: BatchDraft<Properties>): Promise<AppendOutcome> {
    if (!isCopiedForwardTopic(draft.topic)) return this.store.appendBatch(draft);
    const letters = { ...draft, messages: draft.messages.map(asNew) };
    return new Promise((resolve) => this.whenOpen(draft.topic, () => resolve(this.store.appendBatch(letters))));
  }

  /** Only one topic can be closed at a time. */
  close(topic: string): void {
    this.closed ??= { topic, waiting: [] };
  }

  open(): void {
    const waiting = this.closed?.waiting ?? [];
    this.closed = undefined;
    for (const append of waiting) append();
  }

  private whenOpen(topic: string, append: () => void): void {
    if (this.closed?.topic === topic) this.closed.waiting.push(append);
    else append();
  }
}
