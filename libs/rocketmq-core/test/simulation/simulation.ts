import { hash } from 'node:crypto';
import type { BrokerHealth } from '../../src/broker/index.js';
import type { Logger } from '../../src/runtime/index.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { Aging } from './aging.js';
import { ail, ailmentOf } from './ailments.js';
import { Auditor } from './auditor.js';
import { faultNames, faults, losses, lossNames, pick, type FaultName, type Scene } from './faults.js';
import { CONTROLLER_PORT, Machine } from './machine.js';
import { replaceByCopy, replaceByLastSegment } from './replacements.js';
import { Sender } from './sender.js';
import { profiles, Workload, type Profile } from './workload.js';

export interface RunResult {
  readonly violation: string | undefined;
  readonly acknowledged: number;
  readonly masters: number;
  readonly faults: readonly FaultName[];
  /** Equal for two runs that took the same course. */
  readonly fingerprint: string;
}

/** Above `haHousekeepingInterval`, after which a connection to a machine without power ends at the latest. */
const RECOVERY_MAX_MS = 40_000;
const CHECK_PERIOD_MS = 100;
/** Overtaken requests and slow disk operations outlast their fault by up to this time. */
const QUIET_MS = 3000;
const RESTORE = 'return of one from a snapshot, kill of the others';
/** Above the time after which the controllers have saved a confirm offset. */
const SNAPSHOT_AGE_MS = 3000;
/** Long enough for dead letters to be copied several times before the first fault. */
const KEEPING_MAX_MS = 15_000;
const FAULT_DURATIONS_MS = [100, 1500, 5000, 8000];

const usualProfiles: readonly Profile[] = [
  'plain',
  'deferring',
  'expiring',
  'recreating',
  'changing',
  'deferring',
  'expiring',
  'recreating',
];

export function profileOf(seed: number): Profile {
  // A life that ages takes four times as long as the others.
  if (seed % 16 === 6) return seed % 48 === 38 ? 'owing' : 'aging';
  if (seed % 16 === 11 || seed % 16 === 15) return 'ordering';
  if (seed % 16 === 8 || seed % 16 === 13) return 'popping';
  if (seed % 16 === 10) return 'keeping';
  if (seed % 16 === 9) return 'ailing';
  return usualProfiles[seed % usualProfiles.length] ?? 'plain';
}

const brokerCountOf = (seed: number) => (seed % 5 === 0 ? 5 : 3);

function minInSyncReplicasOf(seed: number): number {
  if (seed % 7 === 0) return 1;
  return brokerCountOf(seed) === 5 && seed % 3 === 0 ? 3 : 2;
}

const inSyncSlaves = (health: BrokerHealth) =>
  health.status === 'up' ? health.replication?.slaves?.filter(({ isInSync }) => isInSync).length : undefined;

const reportsDamage = (message: string) => /^(the damaged store|failed to deliver a message|a metadata file is damaged)/.test(message);

const areEqual = ([first, ...others]: readonly Buffer[]) => others.every((other) => first?.equals(other));

/** The life of one set under one seed: start, overlapping faults, healing, and the loss of a machine for good. */
export class Simulation {
  private readonly scheduler = new Scheduler();
  private readonly random: SeededRandom;
  private readonly network: MemoryNetwork;
  private readonly machines: readonly Machine[];
  private readonly auditor: Auditor;
  private readonly workload: Workload;
  private readonly operator: Sender;
  private readonly isVolatile: boolean;
  private readonly minInSyncReplicas: number;
  private readonly injected: FaultName[] = [];
  private openFaults = 0;
  private logCount = 0;

  /** @param trace gets the faults and the logs of all machines */
  constructor(
    private readonly seed: number,
    private readonly trace?: (line: string) => void,
  ) {
    const random = (this.random = new SeededRandom(seed));
    const network = (this.network = new MemoryNetwork(this.scheduler, random));
    network.unreliablePorts.add(CONTROLLER_PORT);
    const hosts = Array.from({ length: brokerCountOf(seed) }, (_, i) => `10.0.0.${i + 1}`);
    const controllerHosts = hosts.slice(0, pick(random, [3, 5]));
    this.isVolatile = random.below(2) === 0;
    this.minInSyncReplicas = minInSyncReplicasOf(seed);
    const profile = profileOf(seed);
    const config = {
      flushDiskType: this.isVolatile ? 'ASYNC_FLUSH' : 'SYNC_FLUSH',
      minInSyncReplicas: this.minInSyncReplicas,
      haTransferBatchSize: pick(random, [100, 32_768]),
      flushConsumeQueueThoroughInterval: pick(random, [2000, 60_000]),
      ...profiles[profile],
    } as const;
    const onLead = (machine: Machine) => this.auditor.elected(machine);
    const onFailure = (reason: string) => this.auditor.fail(reason);
    this.machines = hosts.map(
      (host) => new Machine({ host, controllerHosts, network, config, logger: this.loggerOf(host), onLead, onFailure }),
    );
    this.auditor = new Auditor(this.machines, this.isVolatile, this.minInSyncReplicas);
    this.workload = new Workload(network, this.machines, this.auditor, profile);
    this.operator = new Sender(network, this.auditor, 'o');
    this.note(`${hosts.length} brokers, ${controllerHosts.length} controllers, ${JSON.stringify(config)}`);
  }

  async run(): Promise<RunResult> {
    const { auditor, scheduler } = this;
    for (const phase of [() => this.start(), () => this.age(), () => this.disturb(), () => this.compare(), () => this.loseMachine()]) {
      if (auditor.violation === undefined) await phase();
    }
    const fingerprint = `${scheduler.eventCount} ${hash('sha1', Buffer.concat(this.logs()))}`;
    const { violation, acknowledged, ledEpochs } = auditor;
    return { violation, acknowledged: acknowledged.length, masters: ledEpochs.size, faults: this.injected, fingerprint };
  }

  private async start(): Promise<void> {
    for (const machine of this.machines) machine.start();
    this.workload.start();
    // The other runs have their first faults while the set is formed.
    if (this.random.below(5) > 0) await this.awaitFullSet();
  }

  private async age(): Promise<void> {
    const { machines, network, random, operator, auditor, workload } = this;
    const steps = {
      advance: this.advance.bind(this),
      waitFor: this.waitFor.bind(this),
      awaitFullSet: this.awaitFullSet.bind(this),
      awaitSend: this.awaitSend.bind(this),
      note: this.note.bind(this),
    };
    const stage = { machines, network, random, operator, auditor, workload, ...steps };
    if (workload.quiet !== undefined) await new Aging(stage, workload.quiet).run();
    if (workload.keeping !== undefined) await this.advance(random.below(KEEPING_MAX_MS));
    if (profileOf(this.seed) === 'ailing') await ail(stage, ailmentOf(this.seed));
    if (profileOf(this.seed) === 'deferring' && random.below(2) === 0) await replaceByCopy(stage);
    if (profileOf(this.seed) === 'plain' && random.below(2) === 0) await replaceByLastSegment(stage);
  }

  private async disturb(): Promise<void> {
    const { random, workload } = this;
    // A few kinds for each run make their combinations more frequent than all kinds would.
    const kinds = Array.from({ length: 4 }, () => pick(random, faultNames));
    if (workload.keeping !== undefined && random.below(2) === 0) kinds.push('full disk');
    workload.defers = true;
    workload.hasSteadyClocks = !kinds.some((kind) => kind.startsWith('clock jump'));
    if (this.isSetFull && random.below(this.isVolatile ? 2 : 6) === 0) await this.injectLoss(pick(random, this.lossFaults));
    for (let count = 3 + random.below(6); count > 0; count -= 1) {
      // Brokers and controllers log their changes of state, and races lie just after those.
      const awaitedLine = random.below(2) === 0 ? this.logCount + 1 + random.below(12) : Infinity;
      await this.advance(random.below(3000), () => this.logCount >= awaitedLine);
      workload.sendToMasters();
      await this.advance(random.below(10));
      const name = pick(random, kinds);
      this.inject(this.lossFaults.includes(name) || (this.isVolatile && name === 'power cut of all') ? 'kill' : name);
    }
    await this.waitFor('the faults end', () => this.openFaults === 0);
  }

  /** Faults that take reported bytes from one machine. A set promises to survive one of them while it is healthy, and no more. */
  private get lossFaults(): readonly FaultName[] {
    return [
      'replacement by an empty machine',
      RESTORE,
      ...(this.isVolatile ? (['power cut', 'power cut of one, kill of the others'] as const) : []),
    ];
  }

  private async injectLoss(name: FaultName): Promise<void> {
    if (name === RESTORE) {
      for (const machine of this.machines) machine.takeSnapshot();
      await this.advance(SNAPSHOT_AGE_MS);
    }
    this.inject(name);
  }

  private inject(name: FaultName): void {
    const { random, scheduler } = this;
    const scene = this.pickScene();
    const { victim } = scene;
    this.note(`FAULT ${name} at ${victim.host}`);
    this.injected.push(name);
    if (name === 'full disk' && this.workload.keeping !== undefined) this.workload.keeping.hadFullDisk = true;
    const end = faults[name](scene);
    this.openFaults += 1;
    scheduler.after(random.below(pick(random, FAULT_DURATIONS_MS)), () => {
      this.note(`END of ${name} at ${victim.host}`);
      this.openFaults -= 1;
      end?.();
    });
  }

  private pickScene(): Scene {
    const { machines, network, random, operator } = this;
    const masters = machines.filter(({ isLeading }) => isLeading);
    const victim = pick(random, masters.length > 0 && random.below(2) === 0 ? masters : machines);
    return { victim, others: machines.filter((one) => one !== victim), network, random, operator };
  }

  private async compare(): Promise<void> {
    const { machines, workload, auditor } = this;
    await this.awaitFullSet();
    workload.isSending = false;
    await this.awaitOrderlyCall();
    await this.waitFor('awaited messages arrive', () => auditor.awaited.size === 0);
    workload.isReading = false;
    await this.waitFor('the logs are equal', () => this.isSetFull && areEqual(this.logs()), QUIET_MS);
    for (const machine of machines) auditor.checkReadable(machine, await this.scheduler.until(workload.readAll(machine)));
    if (workload.keeping !== undefined) for (const machine of machines) await this.scheduler.until(workload.keeping.check(machine));
    await this.scheduler.until(workload.checkIndex(pick(this.random, machines)));
    workload.isSending = workload.isReading = true;
  }

  private async awaitOrderlyCall(): Promise<void> {
    const { orderly } = this.workload;
    const before = orderly?.callCount;
    if (orderly !== undefined) await this.waitFor('an orderly call begins', () => orderly.callCount !== before);
  }

  private logs(): Buffer[] {
    return this.machines.map((machine) => machine.log(this.auditor.expiredBelow));
  }

  private async loseMachine(): Promise<void> {
    const scene = this.pickScene();
    const name = pick(this.random, lossNames);
    this.note(`LOSS of ${scene.victim.host} by ${name}`);
    losses[name](scene);
    await this.awaitSend('sends go on after the loss of a machine');
  }

  private get isSetFull(): boolean {
    const replicas = this.machines.map(({ running }) => running?.replica);
    const isLedByFullSet = replicas.some((replica) => replica?.role === 'master' && inSyncSlaves(replica.health()) === replicas.length - 1);
    return isLedByFullSet && replicas.every((replica) => replica?.readiness().status === 'up');
  }

  private async awaitFullSet(): Promise<void> {
    await this.waitFor('all replicas are in sync', () => this.isSetFull);
    await this.awaitSend('a send succeeds');
  }

  private async awaitSend(what: string): Promise<void> {
    const { acknowledged } = this.auditor;
    const before = acknowledged.length;
    await this.waitFor(what, () => acknowledged.length > before);
  }

  /** @param steadyMs how long the condition has to hold */
  private async waitFor(what: string, holds: () => boolean, steadyMs = 0): Promise<void> {
    for (let waitedMs = 0, heldMs = 0; waitedMs < RECOVERY_MAX_MS; waitedMs += CHECK_PERIOD_MS) {
      heldMs = holds() ? heldMs + CHECK_PERIOD_MS : 0;
      if (heldMs > steadyMs) return;
      await this.advance(CHECK_PERIOD_MS);
    }
    const states = this.machines.map(({ running }) => [running?.replica.role, running?.replica.readiness()]);
    this.auditor.fail(`not within ${RECOVERY_MAX_MS} ms: ${what}. ${JSON.stringify(states)}, awaited: ${[...this.auditor.awaited].join()}`);
  }

  private async advance(ms: number, isDone = () => false): Promise<void> {
    await this.scheduler.advance(ms, () => this.auditor.violation !== undefined || isDone());
  }

  /** Sends follow the logged changes of state, where they meet the most races. */
  private loggerOf(host: string): Logger {
    return {
      log: (level, message, fields) => {
        if (level === 'debug') return;
        this.logCount += 1;
        this.auditLog(host, message, fields);
        if (level === 'info' && this.openFaults > 0) this.scheduler.after(this.random.below(5), () => this.workload.sendToMasters());
        if (this.trace !== undefined) this.note(`${host} ${level} ${message} ${JSON.stringify(fields ?? {})}`);
      },
    };
  }

  private auditLog(host: string, message: string, fields: Parameters<Logger['log']>[2]): void {
    if (message === 'deleted a commit log file') this.auditor.expire(host, Number(fields?.minOffset));
    if (message.includes('had not consumed')) this.workload.keeping?.noteLoss(host);
    if (message === 'the sync-state set has changed') this.auditor.checkMembers();
    if (reportsDamage(message) && !this.machines.some((one) => one.host === host && one.isDamaged))
      this.auditor.fail(`false alarm at ${host}: ${message} ${JSON.stringify(fields)}`);
    if (message.startsWith('a missing topic was recreated')) this.workload.isTopicRestored = true;
    if (message === 'failed to write message keys to the index') this.workload.failedIndexes.add(host);
  }

  private note(line: string): void {
    this.trace?.(`${String(Math.floor(this.scheduler.nowMs)).padStart(6)} ${line}`);
  }
}
