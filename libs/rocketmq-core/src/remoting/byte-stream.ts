import type { HostAddress } from '../protocol/index.js';

/** Receives the events of a stream. Attach it once, in the turn of the event loop in which the stream was made. */
export interface StreamListener {
  /** The listener owns the chunk. Not called while the stream is paused. */
  data(chunk: Buffer): void;
  /** The stream has sent bytes: `pendingSize` is smaller than before. */
  drained(): void;
  /** The last call, exactly one. `reason` is the text of an error, or says that the peer closed the stream. */
  closed(reason: string): void;
}

/** Bytes in both directions, with backpressure. */
export interface ByteStream {
  readonly remote: HostAddress;
  readonly local: HostAddress;
  /** Whether the bytes travel by TLS. Known from the first received byte on. */
  readonly isEncrypted: boolean;
  /** Written bytes that the operating system has not accepted yet. */
  readonly pendingSize: number;
  attach(listener: StreamListener): void;
  /**
   * Never refuses buffers, so callers check `pendingSize`. The buffers must not change until the stream calls `written`; a closed stream may never
   * call it.
   */
  write(buffers: readonly Buffer[], written?: () => void): void;
  pause(): void;
  resume(): void;
  /** Sends the written bytes, then closes. */
  end(): void;
  /** Closes at once. */
  destroy(): void;
}
