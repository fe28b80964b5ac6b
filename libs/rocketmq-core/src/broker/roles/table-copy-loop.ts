import { messageOf } from '../../base/index.js';
import { Loop } from '../../runtime/index.js';
import { ConfigCopy } from './config-copy.js';
import { ProblemLog } from './problem-log.js';
import { masterLogEnd, ProgressCopy } from './progress-copy.js';
import { callsTo, type Call } from './replica-calls.js';
import type { RoleParts } from './role-parts.js';
import { copyUsers } from './user-copy.js';

/** The copies from one master. */
interface Source {
  readonly address: string;
  readonly call: Call;
  readonly left: AbortController;
  readonly config: ConfigCopy;
  readonly progress: ProgressCopy;
  logEnd: number;
}

/** Half of the second within which a change reaches the slave. */
const PERIOD_MS = 500;

/** Copies the tables of the master. As Java: SlaveSynchronize, which runs every 10 to 60 seconds and leaves out users. */
export class TableCopyLoop {
  private source: Source | undefined;
  /** Unknown topics that have already caused a round. The log can bring any number of messages of a deleted topic. */
  private readonly missedTopics = new Set<string>();
  private readonly problems: ProblemLog;
  private readonly loop: Loop;

  /** @param isConnected whether the log follows the master */
  constructor(
    private readonly parts: RoleParts,
    private readonly isConnected: () => boolean,
  ) {
    const { clock, logger } = parts;
    this.problems = new ProblemLog(logger, 'tables of the master were not copied');
    this.loop = new Loop({ name: 'copying of tables', clock, logger, periodMs: PERIOD_MS, run: () => this.run() });
  }

  /** The end of the master's log in the last round. */
  get masterEnd(): number {
    return this.source?.logEnd ?? 0;
  }

  get problem(): string | undefined {
    return this.problems.problem;
  }

  start(): void {
    this.loop.start();
  }

  async stop(): Promise<void> {
    this.source?.left.abort();
    await this.loop.stop();
    await this.source?.progress.applyReached();
  }

  follow(address: string | undefined): void {
    if (address === this.source?.address) return;
    this.source?.left.abort();
    this.source = address === undefined ? undefined : this.sourceAt(address);
  }

  /** The log has brought a message of a topic that is not in the table. */
  missed(topic: string): void {
    if (this.missedTopics.has(topic)) return;
    this.missedTopics.add(topic);
    // Not within the dispatch of the store, which calls this method.
    this.parts.clock.nextTurn(() => this.loop.kick());
  }

  private sourceAt(address: string): Source {
    const left = new AbortController();
    const call = callsTo(address, this.parts, left.signal);
    return { address, call, left, config: new ConfigCopy(this.parts, call), progress: new ProgressCopy(this.parts, call), logEnd: 0 };
  }

  private async run(): Promise<void> {
    const { source } = this;
    if (source === undefined) return;
    await source.progress.applyReached();
    if (source !== this.source) return;
    if (!this.isConnected()) {
      // The master may come back with other tables and a shorter log, so the copies start over.
      this.source = { ...this.sourceAt(source.address), logEnd: source.logEnd };
      return;
    }
    const problem = await this.copy(source).catch(messageOf);
    if (!source.left.signal.aborted) this.problems.note(problem);
  }

  /** A table that fails does not hold up the others. @returns the first problem */
  private async copy(source: Source): Promise<string | undefined> {
    const { store, tables, users, config } = this.parts;
    const ownEnd = store.maxPhysicalOffset;
    source.logEnd = await masterLogEnd(source.call);
    // A master that has lost its disk must not empty the tables of the last copy.
    if (source.logEnd < ownEnd) return 'the log of the master is shorter than that of this slave';
    const results = await Promise.allSettled([
      source.config.copyTopics().then(() => source.config.copyDeletions()),
      source.config.copyGroups(),
      source.progress.copy(),
      config.authenticationEnabled ? copyUsers(source.call, users) : Promise.resolve(),
    ]);
    for (const topic of this.missedTopics) if (tables.topics.find(topic) !== undefined) this.missedTopics.delete(topic);
    const failed = results.find((result) => result.status === 'rejected');
    return failed && messageOf(failed.reason);
  }
}
