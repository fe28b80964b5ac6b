import type { ServerResponse } from 'node:http';
import type { Metric } from 'rocketmq-core/broker';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { LOST_LINES_METRIC } from 'rocketmq-core/internal/service';
import { metricsText } from './metrics-text.js';

/** Texts that are kept for clients that have not read them yet. A broker with thousands of groups prints tens of megabytes. */
const TEXTS_MAX = 4;

interface Scrape {
  readonly text: Promise<Buffer | undefined>;
  readonly readers: Set<ServerResponse>;
}

/** Bounds the memory of scrapes: those that overlap share one text, and the slowest readers give way to new ones. */
export class Scrapes {
  private running: Scrape | undefined;
  /** Oldest first. */
  private unread: Scrape[] = [];

  constructor(
    private readonly collect: () => Promise<readonly Metric[] | undefined>,
    private readonly logger: Logger,
  ) {}

  /** @returns undefined while the server has no metrics yet */
  textFor(response: ServerResponse): Promise<Buffer | undefined> {
    const { text, readers } = (this.running ??= this.begin());
    readers.add(response.once('close', () => readers.delete(response)));
    return text;
  }

  private begin(): Scrape {
    this.unread = this.unread.filter(({ readers }) => readers.size > 0);
    if (this.unread.length === TEXTS_MAX) for (const { req } of this.unread.shift()?.readers ?? []) req.socket.destroy();
    const scrape = { text: this.print().finally(() => (this.running = undefined)), readers: new Set<ServerResponse>() };
    this.unread.push(scrape);
    return scrape;
  }

  private async print(): Promise<Buffer | undefined> {
    const metrics = await this.collect();
    return metrics && metricsText([...metrics, ...this.logMetrics()]);
  }

  private logMetrics(): Metric[] {
    const value = this.logger.lostLines?.count;
    return value === undefined ? [] : [{ ...LOST_LINES_METRIC, type: 'counter', samples: [{ labels: new Map(), value }] }];
  }
}
