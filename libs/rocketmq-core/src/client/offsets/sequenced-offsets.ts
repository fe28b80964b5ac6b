import type { MessageQueue } from '../../protocol/index.js';
import { QueueMap } from '../queue-map.js';
import { RemoteOffsets } from './remote-offsets.js';

const ignore = () => undefined;

/**
 * The offsets of a consumer that has no timer to repeat its commits. Apache's broker handles commits in several threads, and can lose one in two ways:
 * an older commit of the same queue overwrites it, or two first commits of a topic each create the map of its offsets
 * (ConsumerOffsetManager.commitOffset). A commit therefore waits for the response to any commit that it could race with.
 */
export class SequencedOffsets extends RemoteOffsets {
  /** The first commit of each topic at each broker, unless it has failed. These promises, and those in `latest`, never reject. */
  private readonly first = new Map<string, Promise<unknown>>();
  private readonly latest = new QueueMap<Promise<void>>();
  /** A commit reads its offset when it is sent, so all callers can share the one that has not been sent yet. */
  private readonly unsent = new QueueMap<Promise<void>>();

  override async store(queue: MessageQueue): Promise<void> {
    if (this.read(queue) !== undefined) await (this.unsent.get(queue) ?? this.enqueue(queue));
  }

  override async commitAll(): Promise<void> {
    await Promise.all(this.all.map(({ queue }) => this.commit(queue)));
  }

  private enqueue(queue: MessageQueue): Promise<void> {
    const { first, latest, unsent } = this;
    const key = `${queue.brokerName} ${queue.topic}`;
    const stored = Promise.all([first.get(key), latest.get(queue)]).then(() => {
      unsent.delete(queue);
      return super.store(queue);
    });
    const forgetFirst = () => first.delete(key);
    if (!first.has(key)) first.set(key, stored.catch(forgetFirst));
    latest.set(queue, stored.catch(ignore));
    unsent.set(queue, stored);
    return stored;
  }
}
