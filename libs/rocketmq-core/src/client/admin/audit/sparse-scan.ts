import type { MessageExt } from '../../../protocol/index.js';
import { queueKey } from '../../message-queues.js';
import type { AdminCallLimits } from '../admin-call.js';
import { type QueueRange, READ_MAX, type StoreReader } from '../store-reader.js';

interface Span {
  from: number;
  to: number;
}

/** The offsets of a queue that have been read, and the parts of them in which the wanted records lie. */
interface Known extends Span {
  readonly hits: Span[];
}

/**
 * Finds a few records among many others, again and again, but reads the others only once. It keeps offsets instead of records, so it needs
 * little memory.
 */
export class SparseScan {
  private readonly known = new Map<string, Known>();

  constructor(
    private readonly store: Pick<StoreReader, 'pages'>,
    private readonly limits: AdminCallLimits,
    private readonly isWanted: (record: MessageExt) => boolean,
  ) {}

  /** Visits the wanted records of a range, in no particular order, and possibly some around it. */
  async scan(range: QueueRange, visit: (record: MessageExt) => void): Promise<void> {
    if (range.from >= range.to) return;
    const key = queueKey(range.queue);
    const { from, to, hits } = this.known.get(key) ?? { from: range.from, to: range.from, hits: [] };
    for (const hit of hits) if (hit.to > range.from) await this.read({ ...range, ...hit }, visit);
    const before = await this.read({ ...range, to: from }, visit);
    const after = await this.read({ ...range, from: to }, visit);
    this.known.set(key, { from: Math.min(from, range.from), to: Math.max(to, range.to), hits: [...before, ...hits, ...after] });
  }

  private async read(range: QueueRange, visit: (record: MessageExt) => void): Promise<Span[]> {
    const hits: Span[] = [];
    for await (const page of this.store.pages(range, this.limits))
      for (const record of page.filter(this.isWanted)) {
        const { queueOffset } = record;
        const last = hits.at(-1);
        if (last !== undefined && queueOffset - last.to < READ_MAX) last.to = queueOffset + 1;
        else hits.push({ from: queueOffset, to: queueOffset + 1 });
        visit(record);
      }
    return hits;
  }
}
