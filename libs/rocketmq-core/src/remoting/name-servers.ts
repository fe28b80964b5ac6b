import { isOperationFailed, messageOf, OperationFailed } from '../base/index.js';
import { type Command, type HeaderOf, NOT_READY_REMARK } from '../protocol/index.js';
import { type Clock, type Logger, Loop, type Random, type Timer } from '../runtime/index.js';
import type { RemotingClient } from './client.js';
import { NameServerSelection, parseAddressList } from './name-server-selection.js';
import type { Answer, CallOptions } from './ports.js';
import { SilentServers } from './silent-servers.js';
import { fetchText } from './sockets/fetch-text.js';

/** Where the list of name servers comes from. */
export type NameServerSource =
  | { readonly kind: 'fixed'; readonly addresses: readonly string[] }
  | { readonly kind: 'endpoint'; readonly url: string };

export interface NameServerSettings {
  /** `host:port;host:port` or a list. Takes precedence over the other settings. */
  readonly addresses?: string | readonly string[];
  /** The value of the environment variable NAMESRV_ADDR; the caller reads it. */
  readonly environment?: string;
  /** An http or https address that answers with the list. Used only without `addresses` and `environment`. */
  readonly endpoint?: string;
}

/** @throws OperationFailed with reason `unavailable` when nothing is configured */
export function nameServerSource({ addresses = [], environment = '', endpoint = '' }: NameServerSettings): NameServerSource {
  for (const candidate of [addresses, environment]) {
    const list = parseAddressList(typeof candidate === 'string' ? candidate : candidate.join(';'));
    if (list.length > 0) return { kind: 'fixed', addresses: list };
  }
  if (endpoint !== '') return { kind: 'endpoint', url: endpoint };
  throw new OperationFailed(
    'unavailable',
    'no name server is known: set namesrvAddr (host:port;host:port) or the environment variable NAMESRV_ADDR',
  );
}

export interface NameServersOptions {
  readonly source: NameServerSource;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
}

/** As Java: MQClientInstance, fetchNameServerAddr. */
const REFRESH_MS = 120_000;
const FETCH_TIMEOUT_MS = 3000;
/** While no list is known, the first retry comes after this time, and each further one after twice the time before. */
const FIRST_RETRY_MS = 1000;
const RETRY_MS_MAX = 10_000;
const LIST_SIZE_MAX = 64 * 1024;

/** The name servers of one cluster. A request goes to one after the other until one answers. */
export class NameServers {
  /** @internal */
  readonly silent: SilentServers;
  private readonly selection: NameServerSelection;
  private readonly refreshing: Loop | undefined;
  private readonly stopping = new AbortController();
  private retryMs = FIRST_RETRY_MS;
  private retry: Timer | undefined;

  constructor(private readonly options: NameServersOptions) {
    const { source, random, clock, logger } = options;
    this.silent = new SilentServers(clock);
    this.selection = new NameServerSelection(random, source.kind === 'fixed' ? source.addresses : []);
    if (source.kind === 'fixed') return;
    const run = () => this.refreshAgain(source.url);
    this.refreshing = new Loop({ name: 'name server list refresh', clock, logger, periodMs: REFRESH_MS, run });
  }

  /** All name servers. A broker registers with each of them. */
  get addresses(): readonly string[] {
    return this.selection.all;
  }

  /** Sends further requests to the next name server. */
  rotate(): void {
    if (this.addresses.length > 1) this.selection.failed(this.selection.current);
  }

  /** @throws OperationFailed when the list has to be fetched and cannot be */
  async start(): Promise<void> {
    const { source } = this.options;
    if (source.kind === 'fixed') return;
    await this.refresh(source.url);
    this.refreshing?.start();
  }

  /** For servers, which can start without name servers: if the list cannot be fetched, fetching is repeated until it succeeds. */
  async startAnyway(): Promise<void> {
    try {
      await this.start();
    } catch (error) {
      if (this.stopping.signal.aborted) return;
      // Logged once, not for each attempt. The log shows the list when it arrives.
      this.options.logger.log('error', 'no name server is known yet', { error: messageOf(error) });
      this.refreshing?.start();
      this.retrySoon();
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.retry?.cancel();
    await this.refreshing?.stop();
  }

  /**
   * Asks the current name server, and then the others while time remains. Each gets an equal share of the remaining time, because a frozen machine
   * never answers. All requests to name servers are idempotent.
   * @throws OperationFailed of the last attempt
   */
  async invoke<C extends Command>(command: C, header: HeaderOf<C['request']>, options: CallOptions): Promise<Answer<C>> {
    const { client, clock } = this.options;
    const deadlineMs = clock.monotonic() + options.timeoutMs;
    for (let attempt = 1; ; attempt += 1) {
      const address = this.selection.current;
      const serversLeft = Math.max(this.addresses.length - attempt + 1, 1);
      const timeoutMs = Math.ceil((deadlineMs - clock.monotonic()) / serversLeft);
      try {
        const answer = await this.silent.observe(address, client.invoke(address, command, header, { ...options, timeoutMs }));
        if (answer.remark !== NOT_READY_REMARK || serversLeft <= 1) return answer;
        this.selection.failed(address);
      } catch (error) {
        if (!isOperationFailed(error) || !error.retriable) throw error;
        this.selection.failed(address);
        if (attempt >= this.addresses.length || clock.monotonic() >= deadlineMs) throw error;
      }
    }
  }

  /** Asks every name server except the current one. @returns the answers that have arrived in time @internal */
  async invokeOthers<C extends Command>(command: C, header: HeaderOf<C['request']>, options: CallOptions): Promise<Answer<C>[]> {
    const others = this.addresses.filter((address) => address !== this.selection.current);
    const ask = (address: string) =>
      this.silent.ask(address, options.timeoutMs, (timeoutMs) =>
        this.options.client.invoke(address, command, header, { ...options, timeoutMs }),
      );
    const results = await Promise.allSettled(others.map(ask));
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  }

  private async refreshAgain(url: string): Promise<void> {
    try {
      await this.refresh(url);
    } catch (error) {
      if (this.stopping.signal.aborted) return;
      if (this.addresses.length > 0) throw error;
      this.retrySoon();
    }
  }

  private retrySoon(): void {
    this.retry = this.options.clock.after(this.retryMs, () => this.refreshing?.kick());
    this.retryMs = Math.min(2 * this.retryMs, RETRY_MS_MAX);
  }

  private async refresh(url: string): Promise<void> {
    const { clock, logger } = this.options;
    const { signal } = this.stopping;
    const text = await fetchText(url, { timeoutMs: FETCH_TIMEOUT_MS, sizeMax: LIST_SIZE_MAX }, clock, signal).catch((error: unknown) => {
      throw new OperationFailed('unavailable', `failed to fetch the list of name servers: ${messageOf(error)}`, {
        cause: error,
        retriable: true,
      });
    });
    const addresses = parseAddressList(/^[^\r\n]*/.exec(text.trim())?.[0] ?? '');
    if (addresses.length === 0)
      throw new OperationFailed('unavailable', `${url} returned an empty list of name servers`, { retriable: true });
    if (this.selection.update(addresses)) logger.log('info', 'the name server list was updated', { addresses });
  }
}
