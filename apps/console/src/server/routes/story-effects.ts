import type { ReceivedMessage } from 'rocketmq-core/client';
import { inBatches, once, type StoryLookups } from './story-lookups.js';
import type { Moment, StoryWindows } from './story-windows.js';

const KEYS_PER_MESSAGE_MAX = 4;

export const causeOf = ({ properties }: ReceivedMessage): string | undefined => properties.get('NEST_CAUSE_ID');
export const rootOf = ({ properties, messageId }: ReceivedMessage): string => properties.get('NEST_ROOT_ID') ?? messageId;

/** Collects messages that may belong to a story. It asks the index of roots first, and tries keys and time windows where that is incomplete. */
export class StoryEffects {
  /** One copy of each message that has a cause, by id. */
  readonly candidates = new Map<string, ReceivedMessage>();
  private readonly completeSince = new Map<string, Promise<number>>();
  private readonly keyQueries = new Map<string, Promise<void>>();

  constructor(
    private readonly lookups: StoryLookups,
    private readonly windows: StoryWindows,
    private readonly topics: readonly string[],
  ) {}

  async search(cause: ReceivedMessage, moments: readonly Moment[]): Promise<void> {
    const root = rootOf(cause);
    const since = await inBatches(this.topics, (topic) => once(this.completeSince, `${topic} ${root}`, () => this.byRoot(topic, root)));
    const open = this.topics.filter((_, index) => (since[index] ?? 0) > cause.storeTimestamp);
    for (const key of cause.keys.slice(0, KEYS_PER_MESSAGE_MAX))
      await inBatches(open, (topic) => once(this.keyQueries, `${topic} ${key}`, () => this.byKey(topic, key)));
    for (const moment of moments) this.add(await this.windows.after(moment, open));
  }

  private async byRoot(topic: string, root: string): Promise<number> {
    const found = await this.lookups.attempt(topic, () => this.lookups.admin.messages.byRoot(topic, root, { lazyBodies: true }));
    this.add(this.lookups.itemsOf(found, topic));
    // A topic that cannot be read has been reported, and is not tried in other ways.
    return found?.completeSince ?? 0;
  }

  private async byKey(topic: string, key: string): Promise<void> {
    this.add(await this.lookups.items(topic, () => this.lookups.admin.messages.byKey(topic, key, { lazyBodies: true })));
  }

  private add(messages: readonly ReceivedMessage[]): void {
    // The body is shortened because a candidate would otherwise keep its whole response in memory.
    for (const message of messages) if (causeOf(message) !== undefined) this.candidates.set(message.messageId, withPreviewOnly(message));
  }
}

/** A story shows only the start of a body. */
export const withPreviewOnly = (message: ReceivedMessage): ReceivedMessage => ({
  ...message,
  body: Buffer.from(message.body.subarray(0, 512)),
});
