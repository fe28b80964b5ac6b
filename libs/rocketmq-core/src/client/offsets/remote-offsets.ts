import { messageOf } from '../../base/index.js';
import { MASTER_ID, type MessageQueue } from '../../protocol/index.js';
import type { Logger } from '../../runtime/index.js';
import { levelOfRepeated, unknownBroker } from '../errors.js';
import type { BrokerCalls, GroupQueue } from '../instance/calls.js';
import type { RouteFinder } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import { queueText } from '../message-queues.js';
import type { GroupOffsets } from './group-offsets.js';
import { OffsetTable } from './offset-table.js';

export interface RemoteOffsetsParts {
  readonly group: string;
  readonly calls: Pick<BrokerCalls, 'consumerOffset' | 'commitOffset' | 'commitOffsetOneway'>;
  readonly table: Pick<RouteTable, 'readAddress'>;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  /** Whether this consumer owns the queue; default: always. A commit for a queue of another consumer would set that consumer back. */
  readonly mayCommit?: (queue: MessageQueue) => boolean;
  readonly logger: Logger;
}

/** As Java: RemoteBrokerOffsetStore. */
const CALL_TIMEOUT_MS = 5000;

/** The offsets of a group, stored by the brokers of its queues. */
export class RemoteOffsets extends OffsetTable implements GroupOffsets {
  /** By topic and broker: the running `storeFirst` for which the other queues wait. */
  private readonly leadingStores = new Map<string, Promise<void>>();

  constructor(private readonly parts: RemoteOffsetsParts) {
    super();
  }

  load(): Promise<void> {
    return Promise.resolve();
  }

  async fetch(queue: MessageQueue, onlyCommitted = false): Promise<number | undefined> {
    const { calls, group } = this.parts;
    const address = await this.addressOf(queue);
    const onMark = (mark: string | undefined) => this.noteFirstMark(queue, mark);
    return calls.consumerOffset(
      address,
      { group, queue, onlyCommitted, storeMark: this.markOf(queue) },
      { timeoutMs: CALL_TIMEOUT_MS },
      onMark,
    );
  }

  async commit(queue: MessageQueue): Promise<void> {
    await this.store(queue).catch((error: unknown) => this.warn(queue, error));
  }

  async store(queue: MessageQueue): Promise<void> {
    const { calls } = this.parts;
    await this.send(queue, (address, of, offset) => calls.commitOffset(address, of, offset, { timeoutMs: CALL_TIMEOUT_MS }));
  }

  /**
   * Apache can acknowledge and then lose one of several concurrent commits for a topic in which the group has no offset yet, because each
   * creates its own table (ConsumerOffsetManager.commitOffset). One commit therefore goes ahead. If it fails, those that wait fail with it,
   * so a silent broker costs only one timeout.
   */
  storeFirst(queue: MessageQueue, offset: number): Promise<void> {
    const { calls, group } = this.parts;
    const commit = async () =>
      calls.commitOffset(await this.addressOf(queue), { group, queue, ifAbsent: true }, offset, { timeoutMs: CALL_TIMEOUT_MS });
    const key = `${queue.topic}@${queue.brokerName}`;
    const leading = this.leadingStores.get(key);
    if (leading !== undefined) return leading.then(commit);
    const stored = commit().finally(() => this.leadingStores.delete(key));
    this.leadingStores.set(key, stored);
    return stored;
  }

  /** Sends every offset without waiting for answers: the next round repeats what was lost. As Java: persistAll. */
  async commitAll(): Promise<void> {
    const { calls } = this.parts;
    const commitOne = (queue: MessageQueue) =>
      this.send(queue, (address, of, offset) => calls.commitOffsetOneway(address, of, offset)).catch((error: unknown) =>
        this.warn(queue, error),
      );
    // Concurrently: a queue whose broker is gone waits for a connection, and must not delay the others.
    await Promise.all(this.all.map(({ queue }) => commitOne(queue)));
  }

  private async send(queue: MessageQueue, call: (address: string, of: GroupQueue, offset: number) => Promise<void>): Promise<void> {
    if (this.committable(queue) === undefined) return;
    const address = await this.addressOf(queue);
    // Read again after the wait: the queue may have been given up. Its new owner would be set back.
    const offset = this.committable(queue);
    if (offset !== undefined) await call(address, { group: this.parts.group, queue, storeMark: this.markOf(queue) }, offset);
  }

  private committable(queue: MessageQueue): number | undefined {
    return this.parts.mayCommit?.(queue) === false ? undefined : this.read(queue);
  }

  private warn(queue: MessageQueue, error: unknown): void {
    this.parts.logger.log(levelOfRepeated(error), 'failed to commit an offset', { queue: queueText(queue), error: messageOf(error) });
  }

  private async addressOf(queue: MessageQueue): Promise<string> {
    const { table, routes } = this.parts;
    const known = table.readAddress(queue.brokerName, MASTER_ID);
    if (known !== undefined) return known.address;
    await routes.refresh(queue.topic);
    const found = table.readAddress(queue.brokerName, MASTER_ID);
    if (found !== undefined) return found.address;
    throw unknownBroker(queue.brokerName);
  }
}
