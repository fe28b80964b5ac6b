import { innerRefusal } from '../../auth/index.js';
import { messageOf } from '../../base/index.js';
import {
  encodeLockBatchRequestBody,
  encodeUnlockBatchRequestBody,
  LockBatchMq,
  type MessageQueue,
  ResponseCode,
  UnlockBatchMq,
} from '../../protocol/index.js';
import type { Timer } from '../../runtime/index.js';
import type { LockOwner } from '../clients/queue-lock-table.js';
import type { LockCopies, MasterLinkParts } from '../roles/assignment.js';
import { ProblemLog } from '../roles/problem-log.js';
import { membersOf } from '../roles/replica-calls.js';

/** Clients wait one second for their locks. As Java: RebalanceImpl.lock. */
const CONFIRM_MS = 500;
const TIMEOUT_MS = 3000;
const RETRY_MS = 1000;

interface Slave {
  /** Its address for clients. Undefined while it may lack locks: the next request is then preceded by all of them. */
  address: Promise<string> | undefined;
}

type LockRequest = readonly [command: typeof LockBatchMq | typeof UnlockBatchMq, body: Buffer];

const bodyOf = ({ group, clientId }: LockOwner, queues: readonly MessageQueue[]) => ({
  consumerGroup: group,
  clientId,
  mqSet: [...queues],
  onlyThisBroker: true,
});

const lockRequest = (owner: LockOwner, queues: readonly MessageQueue[]): LockRequest => [
  LockBatchMq,
  encodeLockBatchRequestBody(bodyOf(owner, queues)),
];

/**
 * Copies the queue locks of an elected master to its slaves, with the requests of Apache's `lockInStrictMode`, so that its slaves keep them too.
 *
 * Invariant: a client gets a lock only when every in-sync replica knows it. A renewal does not wait: the copy of a lock lives twice as long as its
 * holder trusts it.
 */
export class LockCopy implements LockCopies {
  /** The connected slaves, by broker id. */
  private readonly slaves = new Map<number, Slave>();
  private readonly stopping = new AbortController();
  private readonly problems: ProblemLog;
  private retry: Timer | undefined;

  /** @param inSync the ids of the slaves that the controller may elect */
  constructor(
    private readonly parts: MasterLinkParts,
    private readonly inSync: () => readonly number[],
  ) {
    this.problems = new ProblemLog(parts.logger, 'queue locks are not copied to a slave');
  }

  /** Idempotent while the slave stays connected. */
  connected(brokerId: number): void {
    if (this.slaves.has(brokerId)) return;
    this.slaves.set(brokerId, { address: undefined });
    this.catchUp();
  }

  disconnected(brokerId: number): void {
    this.slaves.delete(brokerId);
  }

  stop(): void {
    this.stopping.abort();
    this.retry?.cancel();
  }

  async locked(owner: LockOwner, queues: readonly MessageQueue[]): Promise<MessageQueue[]> {
    const { locks } = this.parts;
    if (queues.length === 0) return [];
    const copies = this.sendToAll(lockRequest(owner, queues));
    const isRenewal = queues.every((queue) => locks.isCopied(owner, queue));
    if (!isRenewal && (await this.areConfirmed(copies))) locks.markCopied(owner, queues);
    return queues.filter((queue) => locks.isCopied(owner, queue));
  }

  unlocked(owner: LockOwner, queues: readonly MessageQueue[]): void {
    this.sendToAll([UnlockBatchMq, encodeUnlockBatchRequestBody(bodyOf(owner, queues))]);
  }

  private sendToAll(request: LockRequest): ReadonlyMap<number, Promise<boolean>> {
    return new Map([...this.slaves].map(([brokerId, slave]) => [brokerId, this.send(brokerId, slave, [request])]));
  }

  private areConfirmed(copies: ReadonlyMap<number, Promise<boolean>>): Promise<boolean> {
    const awaited = Promise.all(this.inSync().map((brokerId) => copies.get(brokerId) ?? Promise.resolve(false)));
    return new Promise((resolve) => {
      const timer = this.parts.clock.after(CONFIRM_MS, () => resolve(false));
      void awaited.then((answers) => {
        timer.cancel();
        resolve(answers.every(Boolean));
      });
    });
  }

  private catchUp(): void {
    if (this.parts.locks.size === 0) return;
    for (const [brokerId, slave] of this.slaves) if (slave.address === undefined) void this.send(brokerId, slave, []);
  }

  /** Requests leave in the order of the calls, and a slave applies them in that order. @returns whether the slave has answered */
  private async send(brokerId: number, slave: Slave, requests: readonly LockRequest[]): Promise<boolean> {
    const { locks, client, clock } = this.parts;
    const { signal } = this.stopping;
    const missed = slave.address === undefined ? [...locks.holders(clock.monotonic())].map((holder) => lockRequest(...holder)) : [];
    try {
      const address = await (slave.address ??= this.addressOf(brokerId));
      const calls = [...missed, ...requests].map(([command, body]) =>
        client.invoke(address, command, {}, { body, timeoutMs: TIMEOUT_MS, signal }),
      );
      const refusal = (await Promise.all(calls)).find(({ code }) => code !== ResponseCode.SUCCESS);
      if (refusal === undefined) this.problems.note(undefined);
      else this.failed(slave, innerRefusal(refusal));
      // A slave that may not take locks from this master must not stop orderly consumers for good.
      return refusal === undefined || refusal.code === ResponseCode.NO_PERMISSION;
    } catch (error) {
      this.failed(slave, messageOf(error));
      return false;
    }
  }

  private async addressOf(brokerId: number): Promise<string> {
    const address = (await membersOf(this.parts, this.stopping.signal)).get(brokerId);
    if (address === undefined) throw new Error(`the name servers do not know the slave ${brokerId}`);
    return address;
  }

  private failed(slave: Slave, reason: string): void {
    if (this.stopping.signal.aborted) return;
    this.problems.note(reason);
    slave.address = undefined;
    this.retry ??= this.parts.clock.after(RETRY_MS, () => {
      this.retry = undefined;
      this.catchUp();
    });
  }
}
