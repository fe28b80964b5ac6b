import type { HARuntimeInfo } from '../../protocol/index.js';
import { asEmptySlave, HaFollower, type EpochFile, type FollowerStatus, type TableGate } from '../../replication/index.js';
import { countdown, sleep } from '../../runtime/index.js';
import type { LinkParts, SlaveLink } from '../roles/assignment.js';
import type { ControllerClient } from './controller-client.js';

export interface ElectedSlaveOptions {
  readonly epochs: EpochFile;
  readonly tableGate: TableGate;
  readonly controller: Pick<ControllerClient, 'takeOver'>;
  readonly masterEpoch: () => number;
  /** Called whenever the slave connects to a master. */
  readonly onHandshake: () => void;
  readonly onLateStart: () => void;
  /** Called when both this log and the set have messages that the other lacks. */
  readonly onFailure: (reason: string) => void;
}

const TAKE_OVER_MS = 5000;
const TAKE_OVER_PAUSE_MS = 100;

/** A slave in controller mode: follows the master of the present epoch. */
export class ElectedSlave implements SlaveLink {
  private readonly follower: HaFollower;
  private readonly stopping = new AbortController();
  private takingOver: Promise<void> | undefined;

  constructor(
    private readonly parts: LinkParts,
    private readonly options: ElectedSlaveOptions,
  ) {
    const { epochs, tableGate, onHandshake, onLateStart } = options;
    const autoSwitch = { epochs, brokerId: parts.config.brokerId };
    this.follower = new HaFollower({
      ...parts,
      autoSwitch,
      tableGate,
      onHandshake,
      onLateStart,
      onForeignLog: (reason) => this.foundForeignLog(reason),
    });
  }

  get status(): FollowerStatus {
    return this.follower.status;
  }

  follow(haAddress: string | undefined): void {
    if (this.takingOver === undefined) this.follower.follow(haAddress, this.options.masterEpoch());
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.follower.stop(), this.takingOver]);
  }

  runtimeInfo(): HARuntimeInfo {
    return this.follower.runtimeInfo();
  }

  private foundForeignLog(reason: string): void {
    const { masterAddress, masterOffset } = this.follower.status;
    if (masterAddress === undefined) return;
    if (masterOffset > 0 || this.parts.config.asyncLearner) return this.options.onFailure(reason);
    this.follower.follow(undefined);
    // After a failed attempt the slave follows again, and so finds out whether the set is still empty.
    this.takingOver = this.takeOver(masterAddress)
      .catch(() => undefined)
      .finally(() => (this.takingOver = undefined));
  }

  /**
   * The store of a single broker has joined a set that has a master but no message. It enters the sync state set with offset 0 and asks to
   * be elected. The master confirms nothing while it is a member, and only a member is elected, so no acknowledged message is replaced.
   */
  private async takeOver(haAddress: string): Promise<void> {
    const { clock, logger, config } = this.parts;
    const { signal } = this.stopping;
    logger.log('info', 'this broker has messages but the rest of its replica set has none, so it is requesting the master role', {});
    await asEmptySlave({ ...this.parts, haAddress, brokerId: config.brokerId, signal }, async () => {
      const leftMs = countdown(clock, TAKE_OVER_MS);
      do await sleep(clock, TAKE_OVER_PAUSE_MS, signal);
      while (leftMs() > 0 && !(await this.options.controller.takeOver(config.brokerId)));
    });
  }
}
