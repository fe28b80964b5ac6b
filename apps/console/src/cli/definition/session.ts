import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  type AdminClient,
  ClientInstance,
  type ClientOptions,
  type ClusterResult,
  type Credentials,
  isInvalidInput,
  isNoPermission,
  type ResultNotice,
  type WithNotices,
} from 'rocketmq-core/client';
import type { Problem } from '../../api/index.js';
import { problemOf, problemOfNotice } from '../../server/api-error.js';
import type { Output } from '../output/output.js';
import { messageOf } from 'rocketmq-core/internal/base';

const CONCURRENCY = 8;
const SHUTDOWN_MS = 3000;

/** What one run of a command works with: the connection to the cluster, the terminal, and the failures so far. */
export class Session {
  readonly client: ClientInstance;
  readonly admin: AdminClient;
  private readonly clients: ClientInstance[] = [];
  private readonly failures = new Set<string>();
  /** What the result lacks, by the text that was printed for it. */
  private readonly gaps = new Map<string, Problem>();

  /** @param signal aborted at Ctrl-C @throws InvalidInput */
  constructor(
    private readonly options: ClientOptions,
    readonly output: Output,
    private readonly stdin: Readable,
    readonly signal: AbortSignal,
  ) {
    this.client = this.createClient({});
    this.admin = this.client.admin();
  }

  get hasFailures(): boolean {
    return this.failures.size > 0;
  }

  /** Why the result is incomplete, in the form of the console's API. */
  get problems(): readonly Problem[] {
    return [...this.gaps.values()];
  }

  get credentials(): Credentials | undefined {
    const { credentials } = this.options;
    return typeof credentials === 'function' ? credentials() : credentials;
  }

  /** A further client of the cluster, which ends with the session. */
  createClient(options: ClientOptions): ClientInstance {
    // Of the client's log, an operator needs only the warnings about incomplete results.
    const logger: ClientOptions['logger'] = {
      log: (_, message, { absentBroker } = {}) => {
        if (typeof absentBroker === 'string') this.notice({ kind: 'stopped', source: absentBroker, message });
      },
    };
    const client = new ClientInstance({ ...this.options, logger, ...options });
    this.clients.push(client);
    return client;
  }

  /** The value of an option, or all of stdin for `-`. */
  async valueOrStdin(value: string): Promise<Buffer> {
    return value === '-' ? buffer(this.stdin) : Buffer.from(value);
  }

  /** Reports a failure, once for each text. The command may continue, but its exit code is not 0. */
  fail(error: unknown, subject?: string): void {
    const text = `${subject === undefined ? '' : `${subject}: `}${messageOf(error)}${this.hintFor(error)}`;
    if (!this.failures.has(text) && !this.signal.aborted) this.output.note(text);
    this.failures.add(text);
    this.gaps.set(text, { ...problemOf(subject ?? 'cluster', error), message: messageOf(error) });
  }

  /** Says that the result is incomplete or uncertain, once for each text. The exit code stays as it is. */
  notice(notice: ResultNotice): void {
    this.addGap(problemOfNotice(notice));
  }

  /** As `notice`, for a part of the result that an error has cost, and without which the command still succeeds. */
  omit(error: unknown, source: string, message: string): void {
    this.addGap({ ...problemOf(source, error), message });
  }

  /** Reports the notices of a result. */
  noted<T extends WithNotices>(result: T): T {
    for (const notice of result.notices ?? []) this.notice(notice);
    return result;
  }

  forgetFailures(): void {
    this.failures.clear();
    this.gaps.clear();
  }

  /** Reports the notices and the brokers that did not answer. @returns the answers of the others */
  itemsOf<T>(result: ClusterResult<T>): readonly T[] {
    const { items, failures } = this.noted(result);
    for (const { brokerName, error } of failures) this.fail(error, brokerName);
    return items;
  }

  /**
   * Works on several items at a time, with a progress bar. An item that fails is reported and does not stop the others.
   * @returns the results in the order of the items
   */
  async each<T, R>(unit: string, items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
    const advance = this.output.progress(unit, items.length);
    const results = items.map((): R[] => []);
    const waiting = items.entries();
    const worker = async () => {
      for (const [index, item] of waiting) {
        this.signal.throwIfAborted();
        try {
          results[index] = [await work(item)];
        } catch (error) {
          if (isInvalidInput(error)) throw error;
          this.fail(error);
        }
        advance();
      }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, worker));
    return results.flat();
  }

  async close(): Promise<void> {
    this.output.endProgress();
    await Promise.all(this.clients.map((client) => client.shutdown(this.signal.aborted ? 0 : SHUTDOWN_MS)));
  }

  private addGap(problem: Problem): void {
    if (!this.gaps.has(problem.message)) this.output.note(problem.message);
    this.gaps.set(problem.message, problem);
  }

  /** Brokers use one response code for access control, for a closed topic and for a setting that they refuse to change. */
  private hintFor(error: unknown): string {
    if (!isNoPermission(error)) return '';
    const closed = /the topic\[(.+?)\] \w+ message is forbidden/.exec(messageOf(error))?.[1];
    if (closed !== undefined) return ` (to make the topic readable and writable, run: rocketmq updateTopicPerm -t ${closed} -p 6)`;
    if (/updateBrokerConfigEnable=false|cannot be changed while/.test(messageOf(error)))
      return " (change the setting in the server's configuration, and restart the server)";
    if (/\bsetting \w+: /.test(messageOf(error))) return '';
    return this.options.credentials === undefined ? ' (to authenticate, set ROCKETMQ_ACCESS_KEY and ROCKETMQ_SECRET_KEY)' : '';
  }
}
