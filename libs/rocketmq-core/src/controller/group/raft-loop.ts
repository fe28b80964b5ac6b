import { messageOf, RequestRejected } from '../../base/index.js';
import { ResponseCode } from '../../protocol/index.js';
import { type Clock, type Logger, Loop, SerialQueue } from '../../runtime/index.js';
import type { DurableState } from '../raft/durable-state.js';
import { ELECTION_TICKS, type Message, type Register } from '../raft/register.js';

export interface RaftLoopParts<T> {
  readonly register: Register<T>;
  readonly save: (state: DurableState<T>) => Promise<void>;
  readonly send: (message: Message<T>) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const TICK_MS = 150;
/** A node sends nothing while it saves, so after this time the others elect a new leader. */
const SAVE_OVERDUE_MS = 2 * ELECTION_TICKS * TICK_MS;

/** Gives a register its time, disk and network. Steps run one at a time, and nothing of a step shows before its state is durable. */
export class RaftLoop<T> {
  private readonly loop: Loop;
  private readonly steps = new SerialQueue();
  private readonly changes = new SerialQueue();
  private saved: DurableState<T>;
  /** The last committed state, while this node leads. */
  private served: DurableState<T> | undefined;
  private proposal: PromiseWithResolvers<boolean> | undefined;
  private leaderId: string | undefined;
  private diskError: string | undefined;
  private stopped = false;

  constructor(private readonly parts: RaftLoopParts<T>) {
    const { register, clock, logger } = parts;
    this.saved = register.state;
    this.loop = new Loop({
      name: "the controller's election and heartbeat timer",
      clock,
      logger,
      periodMs: TICK_MS,
      run: () => this.tick(),
    });
  }

  get leader(): string | undefined {
    return this.leaderId;
  }

  get isLeading(): boolean {
    return this.served !== undefined;
  }

  /** The state on disk. On a follower it may be behind, or not yet committed. */
  get local(): DurableState<T> {
    return this.saved;
  }

  /** Why the state cannot be saved. The node is silent until it can. */
  get problem(): string | undefined {
    return this.diskError;
  }

  /** As `Register.awaited`. */
  get awaited(): readonly string[] {
    return this.parts.register.awaited;
  }

  /** A single node leads when this resolves. */
  async start(): Promise<void> {
    await this.tick();
    this.loop.start();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.loop.stop();
    await this.steps.drained();
    this.resign();
  }

  receive(message: Message<T>): Promise<void> {
    return this.step(() => this.parts.register.receive(message));
  }

  /** The committed value. A deposed leader serves its last one until its quorum check fails. @throws RequestRejected on other nodes */
  read(): T {
    if (this.served !== undefined) return this.served.value;
    throw new RequestRejected(ResponseCode.CONTROLLER_NOT_LEADER, `this controller is not the leader (leader: ${this.leader ?? 'none'})`);
  }

  /**
   * Resolves when a majority has the value that `next` derives from the committed one.
   * @param next returns undefined to change nothing
   * @throws RequestRejected CONTROLLER_NOT_LEADER when nothing was changed, SYSTEM_ERROR when the change may still take effect; what `next` throws
   */
  change(next: (value: T) => T | undefined): Promise<void> {
    return this.changes.run(async () => {
      const proposal = Promise.withResolvers<boolean>();
      await this.steps.run(async () => {
        const value = next(this.read());
        if (value === undefined || this.stopped) return proposal.resolve(value === undefined);
        this.proposal = proposal;
        await this.publish(this.parts.register.propose(value));
      });
      if (await proposal.promise) return;
      throw new RequestRejected(
        ResponseCode.SYSTEM_ERROR,
        'the controller lost its leadership before the requested change was confirmed, so the change may or may not take effect',
      );
    });
  }

  private tick(): Promise<void> {
    return this.step(() => this.parts.register.tick());
  }

  private step(run: () => Message<T>[]): Promise<void> {
    return this.steps.run(() => (this.stopped ? undefined : this.publish(run())));
  }

  private async publish(messages: readonly Message<T>[]): Promise<void> {
    const { register, send, logger } = this.parts;
    const { state, leader, isCommitted } = register;
    if (state !== this.saved && !(await this.save(state))) return this.resign();
    for (const message of messages) send(message);
    if (leader !== this.leaderId || (this.served !== undefined && this.served.term !== state.term)) {
      this.resign();
      this.leaderId = leader;
      logger.log('info', 'the controller leader has changed', { leader: leader ?? 'none', term: state.term });
    }
    if (!isCommitted) return;
    this.served = state;
    this.proposal?.resolve(true);
  }

  private async save(state: DurableState<T>): Promise<boolean> {
    // No tick runs either, so the quorum check cannot end the lead of a node whose disk hangs.
    const overdue = this.parts.clock.after(SAVE_OVERDUE_MS, () => this.resign(), 'timeout');
    try {
      await this.parts.save(state);
      this.saved = state;
      this.diskError = undefined;
      return true;
    } catch (error) {
      if (this.diskError === undefined)
        this.parts.logger.log('error', 'the controller failed to save its state', { error: messageOf(error) });
      this.diskError = messageOf(error);
      return false;
    } finally {
      overdue.cancel();
    }
  }

  private resign(): void {
    this.served = undefined;
    this.leaderId = undefined;
    this.proposal?.resolve(false);
  }
}
