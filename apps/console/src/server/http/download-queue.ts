import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Clock } from 'rocketmq-core/client';
import { ApiError } from '../api-error.js';

const WAITING_MAX = 256;
/** A client that needs longer to read its response is disconnected when another request waits for its place. */
const READ_MS = 30_000;

interface Exchange {
  readonly incoming: IncomingMessage;
  readonly outgoing: ServerResponse;
}

/** Bounds the memory of large responses. Each occupies a place from the start of its work until its client has read it or has left. */
export class DownloadQueue {
  private occupied = 0;
  private readonly waiting = new Set<() => void>();
  private readonly overdue = new Set<Exchange>();

  constructor(
    private readonly places: number,
    private readonly clock: Clock,
  ) {}

  /** @throws ApiError `too-many-requests`, and what `prepare` throws */
  async run<T>(exchange: Exchange, prepare: () => Promise<T>): Promise<T> {
    if (this.waiting.size >= WAITING_MAX) throw new ApiError('too-many-requests', `${WAITING_MAX} downloads are already waiting`);
    const ended = endOf(exchange);
    await new Promise<void>((begin) => {
      this.waiting.add(begin);
      this.advance();
    });
    try {
      if (exchange.incoming.socket.destroyed) throw new ApiError('too-many-requests', 'the client left while its download was waiting');
      return await prepare();
    } finally {
      void this.occupyUntil(ended, exchange);
    }
  }

  private async occupyUntil(ended: Promise<void>, exchange: Exchange): Promise<void> {
    const timer = this.clock.after(READ_MS, () => {
      this.overdue.add(exchange);
      this.advance();
    });
    await ended;
    timer.cancel();
    this.overdue.delete(exchange);
    this.occupied -= 1;
    this.advance();
  }

  private advance(): void {
    const [[begin], [slowest]] = [this.waiting, this.overdue];
    if (begin === undefined) return;
    if (this.occupied === this.places) return void slowest?.incoming.socket.destroy();
    this.waiting.delete(begin);
    this.occupied += 1;
    begin();
  }
}

/** A response that waits behind another on its connection has no event of its own when the connection closes. */
function endOf({ incoming: { socket }, outgoing }: Exchange): Promise<void> {
  if (socket.destroyed) return Promise.resolve();
  return new Promise((resolve) => {
    const end = () => {
      socket.off('close', end);
      resolve();
    };
    socket.on('close', end);
    outgoing.once('finish', end).once('close', end);
  });
}
