import { isOperationFailed } from '../../base/index.js';
import { AWAITS_NAME, nameTakenRemark } from '../../protocol/index.js';
import type { CallOptions, NameServers, RemotingClient } from '../../remoting/index.js';
import { type Clock, type FileSystem, type Logger, Loop } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import { callsTo } from '../roles/replica-calls.js';
import { RoleFile } from '../roles/role-file.js';
import type { Role } from '../roles/role.js';
import { masterLogEnd } from '../roles/sync/progress-copy.js';
import { logRefusal } from './name-claim.js';
import { type Asker, isRival, type ListedMaster, listingAt } from './name-listing.js';

interface SuccessionParts {
  readonly config: BrokerConfig;
  readonly root: string;
  readonly bootTimestamp: number;
  readonly role: Role;
  readonly store: Pick<MessageStore, 'maxPhysicalOffset'>;
  readonly client: RemotingClient;
  readonly nameServers: Pick<NameServers, 'addresses'> | undefined;
  readonly runtime: { readonly clock: Clock; readonly files: FileSystem; readonly logger: Logger };
}

/** Why a promoted slave has to wait. */
export interface Refusal {
  readonly reason: string;
  /** The end of the master's log at that time, if it is known. */
  readonly masterEnd?: number | undefined;
}

const PERIOD_MS = 100;
const TIMEOUT_MS = 1000;
/** What a round has found out is valid for this long, so a process that was frozen in the meantime does not rely on it. */
const VALID_MS = 3000;
/** Name servers notice a killed master slightly later than its slave may. One that they list for longer may be accepting messages. */
const UNLISTING_MS = 1000;
/** The id of a waiting slave whose settings already have that of a master. It is far above the ids that operators choose. */
const WAITING_ID = 1000;

const pollOptions = (): CallOptions => ({ timeoutMs: TIMEOUT_MS, ext: new Map([[AWAITS_NAME, 'true']]) });

const askerOf = ({ client, config, bootTimestamp }: SuccessionParts): Asker => ({ client, brokerName: config.brokerName, bootTimestamp });

/** One entry for each name server that responds. All are asked, because one may have just restarted. */
async function listedMasters(parts: SuccessionParts, limits: CallOptions): Promise<(ListedMaster | undefined)[]> {
  const ask = (nameServer: string) => listingAt(nameServer, askerOf(parts), limits);
  const results = await Promise.allSettled((parts.nameServers?.addresses ?? []).map(ask));
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value.master] : []));
}

/**
 * Must be called before the broker writes to its log as a master, because it could not copy another log afterwards.
 * @returns the refusal that this broker has to expect, if it is a promoted slave whose master still runs
 */
export async function expectedRefusal(parts: SuccessionParts): Promise<Refusal | undefined> {
  const roleFile = new RoleFile({ ...parts.runtime, root: parts.root });
  roleFile.load();
  if (roleFile.role !== 'slave') return undefined;
  const masters = (await listedMasters(parts, { timeoutMs: TIMEOUT_MS })).filter((master) => master !== undefined);
  const probe = ({ address }: ListedMaster) => isRival(address, askerOf(parts), { timeoutMs: TIMEOUT_MS }).catch(() => false);
  const rival = masters[(await Promise.all(masters.map(probe))).indexOf(true)];
  if (rival === undefined) return undefined;
  const masterEnd = await masterLogEnd(callsTo(rival.address, parts, new AbortController().signal, pollOptions())).catch(() => undefined);
  return { reason: nameTakenRemark(parts.config.brokerName, rival), masterEnd };
}

/** The settings with which a promoted slave waits. @param givenId the configured brokerId, which a master ignores */
export const waitingSettings = (givenId = 0) => ({ brokerRole: 'SLAVE', brokerId: givenId > 0 ? givenId : WAITING_ID }) as const;

/**
 * Decides when a promoted slave, which goes on copying while another master has its name, takes over. The master is refused from then on, so the
 * slave must have been in step until that master left, which means that it was copying or had the whole log. Otherwise it waits for the master to return, or for an operator to restart it.
 * A master that is merely silent has not left: it may be cut off or frozen, and acknowledge messages that this slave would never get.
 */
export class Succession {
  /** Why this broker is not the master yet. */
  reason: string;
  private readonly copyingReason: string;
  private masterEnd: number;
  private listedAddress: string | undefined;
  private inStepUntilMs = -Infinity;
  private answeredMs = 0;
  private copiedMs = 0;
  private readonly stopping = new AbortController();
  private readonly loop: Loop;

  constructor(
    private readonly parts: SuccessionParts,
    refusal: Refusal,
    private readonly takeOver: () => void,
  ) {
    const { clock, logger } = parts.runtime;
    this.reason = `${refusal.reason.split(': ')[0]}: this promoted slave goes on copying from that master, and takes over when it stops`;
    this.copyingReason = this.reason;
    this.masterEnd = refusal.masterEnd ?? Infinity;
    this.loop = new Loop({ name: 'waiting for the broker name', clock, logger, periodMs: PERIOD_MS, run: () => this.run() });
  }

  start(): void {
    logRefusal(this.parts.runtime.logger, this.reason);
    this.answeredMs = this.copiedMs = this.nowMs;
    this.inStepUntilMs = this.nowMs + VALID_MS;
    this.loop.start();
  }

  stop(): Promise<void> {
    this.stopping.abort();
    return this.loop.stop();
  }

  private get isCopying(): boolean {
    return this.parts.role.status()?.master?.isConnected === true;
  }

  private get isInStep(): boolean {
    return this.nowMs <= this.inStepUntilMs;
  }

  private get nowMs(): number {
    return this.parts.runtime.clock.monotonic();
  }

  private async run(): Promise<void> {
    if (await this.masterResponds()) return;
    const masters = await listedMasters(this.parts, { timeoutMs: TIMEOUT_MS, signal: this.stopping.signal });
    this.listedAddress = masters.find((master) => master !== undefined)?.address;
    if (masters.length === 0 || this.listedAddress !== undefined) this.masterMayRun();
    else if (!this.isCopying) this.masterLeft();
    // A master that stops leaves the routes and closes its server first, and then sends the rest of its log.
    else if (this.isInStep) this.inStepUntilMs = this.nowMs + VALID_MS;
  }

  private async masterResponds(): Promise<boolean> {
    const address = this.parts.role.status()?.master?.address ?? this.listedAddress;
    if (address === undefined) return false;
    const { nowMs: askedMs, isCopying: wasCopying } = this;
    try {
      this.masterEnd = await masterLogEnd(callsTo(address, this.parts, this.stopping.signal, pollOptions()));
      const hasAll = this.masterEnd === 0 || this.masterEnd === this.parts.store.maxPhysicalOffset;
      this.masterRuns(askedMs, wasCopying || hasAll);
      return true;
    } catch (error) {
      if (!isOperationFailed(error)) throw error;
      // In a partition, the connection for the log seems to be open although nothing arrives.
      if (this.nowMs - askedMs >= TIMEOUT_MS && this.isCopying) this.inStepUntilMs = -Infinity;
      return false;
    }
  }

  private masterRuns(askedMs: number, isCopied: boolean): void {
    this.inStepUntilMs = isCopied ? askedMs + VALID_MS : -Infinity;
    this.answeredMs = this.nowMs;
    if (isCopied) this.copiedMs = this.nowMs;
    if (this.nowMs - this.copiedMs <= VALID_MS) this.reason = this.copyingReason;
    else
      this.hold(
        `this promoted slave cannot copy from the master of ${this.parts.config.brokerName}, so it would not take over: ` +
          'keep that master running, and see the log of this broker for the cause',
      );
  }

  private masterMayRun(): void {
    this.inStepUntilMs = Math.min(this.inStepUntilMs, this.nowMs + UNLISTING_MS);
    if (this.nowMs - this.answeredMs <= VALID_MS || this.stopping.signal.aborted) return;
    this.hold(
      `the master of ${this.parts.config.brokerName} does not respond to this promoted slave, but may still be accepting messages: ` +
        'make that master reachable again, or make sure that it has stopped and then restart this broker to take over',
    );
  }

  private masterLeft(): void {
    const { store, config } = this.parts;
    if (this.isInStep && store.maxPhysicalOffset >= this.masterEnd) return this.takeOver();
    this.hold(
      `the master of ${config.brokerName} has left, and this promoted slave may lack its last messages: ` +
        'start that master again, or restart this broker to take over without those messages',
    );
  }

  /** Tells the operator what to do, once for each reason. */
  private hold(reason: string): void {
    if (reason === this.reason) return;
    this.reason = reason;
    this.parts.runtime.logger.log('error', 'this promoted slave does not take over', { reason });
  }
}
