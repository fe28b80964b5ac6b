import { DeleteExpiredCommitlog, UpdateBrokerConfig } from '../../src/protocol/index.js';
import type { Auditor } from './auditor.js';
import { deferringConfig } from './deferred-load.js';
import { faults, pick, type Scene } from './faults.js';
import type { Machine } from './machine.js';
import type { QuietLoad } from './quiet-load.js';

export const agingConfig = {
  ...deferringConfig,
  updateBrokerConfigEnable: true,
  // The queue of dead letters has to fall quiet too.
  keepUnconsumedMessages: false,
  deleteWhen: '',
  cleanResourceInterval: 500,
  flushConsumeQueueThoroughInterval: 1000,
} as const;

export interface AgingStage extends Pick<Scene, 'network' | 'random' | 'operator'> {
  readonly machines: readonly Machine[];
  readonly auditor: Auditor;
  readonly workload: { defers: boolean; sendLongDelays(master: Machine): void };
  readonly advance: (ms: number) => Promise<void>;
  readonly waitFor: (what: string, holds: () => boolean, steadyMs?: number) => Promise<void>;
  readonly awaitFullSet: () => Promise<void>;
  readonly note: (line: string) => void;
}

/** Long enough for a message of a delay level to be delivered and read. */
const SETTLE_MS = 2000;

/**
 * What weeks do to a healthy set before its faults begin. A topic is made again. All queues but the busy ones fall quiet, those of delays,
 * transactions and retries too, and their messages expire. Then a replica that never had these messages becomes the master.
 * Timer messages that wait through all of this must still arrive.
 */
export class Aging {
  constructor(
    private readonly stage: AgingStage,
    private readonly quiet: QuietLoad,
  ) {}

  async run(): Promise<void> {
    const { random, auditor, workload, awaitFullSet, waitFor } = this.stage;
    await awaitFullSet();
    await this.burst();
    if (random.below(2) === 0) await this.makeTopicAgain();
    if (auditor.violation !== undefined) return;
    const newcomer = pick(random, this.othersThan(this.master));
    const isAway = random.below(2) === 0;
    this.stage.note(`AGING: ${newcomer.host} ${isAway ? 'is away while messages expire' : 'is replaced after messages have expired'}`);
    workload.sendLongDelays(this.master);
    if (isAway) newcomer.kill();
    await this.expire();
    if (!isAway) newcomer.loseDisk();
    newcomer.start();
    await awaitFullSet();
    await this.elect(newcomer);
    if (auditor.awaited.size > 0) await waitFor('timer messages outlast retention', () => auditor.awaited.size === 0);
    this.quiet.isSending = true;
  }

  private get master(): Machine {
    const { machines, random } = this.stage;
    return machines.find(({ isLeading }) => isLeading) ?? pick(random, machines);
  }

  private othersThan(machine: Machine): Machine[] {
    return this.stage.machines.filter((one) => one !== machine);
  }

  private async burst(): Promise<void> {
    const { workload, random, advance } = this.stage;
    workload.defers = true;
    await advance(500 + random.below(2500));
    workload.defers = false;
    await this.settle();
  }

  private async settle(): Promise<void> {
    const { auditor, waitFor } = this.stage;
    this.quiet.isSending = false;
    await waitFor('awaited messages arrive', () => auditor.awaited.size === 0, SETTLE_MS);
  }

  /** The consumer is busy meanwhile, so the new queues may grow beyond its offsets. */
  private async makeTopicAgain(): Promise<void> {
    const { network, random, advance, note } = this.stage;
    const { quiet } = this;
    note('AGING: a topic is made again');
    quiet.isConsuming = false;
    await network.scheduler.until(quiet.deleteTopic(this.master));
    quiet.isSending = true;
    await advance(random.below(6000));
    quiet.isConsuming = true;
    await this.settle();
  }

  private async expire(): Promise<void> {
    const { machines, auditor, operator, waitFor } = this.stage;
    const running = machines.filter((one) => one.running !== undefined);
    const quietFrom = auditor.acknowledged.at(-1)?.physicalOffset ?? 0;
    auditor.due.clear();
    await this.keepFor(0, running);
    await waitFor('the messages of quiet queues expire', () => {
      const late = running.filter(({ logStart }) => logStart <= quietFrom);
      for (const machine of late) void operator.call(machine, DeleteExpiredCommitlog, {});
      return late.length === 0;
    });
    await this.keepFor(72, running);
  }

  private async keepFor(hours: number, machines: readonly Machine[]): Promise<void> {
    const { network, operator } = this.stage;
    const body = Buffer.from(`fileReservedTime=${hours}`);
    await network.scheduler.until(Promise.all(machines.map((machine) => operator.call(machine, UpdateBrokerConfig, {}, body))));
  }

  private async elect(victim: Machine): Promise<void> {
    faults['manual election']({ ...this.stage, victim, others: this.othersThan(victim) });
    await this.stage.waitFor('the newcomer is the master', () => victim.isLeading);
    await this.stage.awaitFullSet();
  }
}
