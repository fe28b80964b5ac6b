import type { HostAddress } from '../protocol/index.js';
import type { ByteStream, StreamListener } from './byte-stream.js';

/** One end of a connection within this process. Bytes arrive in a microtask, so a listener is never called from within a write. */
class LocalStream implements ByteStream {
  readonly isEncrypted = false;
  other: LocalStream;
  pendingSize = 0;
  private listener: StreamListener | undefined;
  private readonly unsent: { readonly bytes: Buffer; readonly written: (() => void) | undefined }[] = [];
  private state: 'open' | 'ending' | 'closed' = 'open';
  private isPaused = false;

  constructor(
    readonly local: HostAddress,
    readonly remote: HostAddress,
  ) {}

  attach(listener: StreamListener): void {
    this.listener = listener;
    if (this.state === 'closed') this.reportClose();
    else this.other.sendSoon();
  }

  write(buffers: readonly Buffer[], written?: () => void): void {
    if (this.state !== 'open') return;
    // A copy, because the writer may use its buffers again while the reader keeps views of the chunk.
    const bytes = Buffer.concat(buffers);
    this.pendingSize += bytes.length;
    if (this.unsent.push({ bytes, written }) === 1) this.sendSoon();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.other.sendSoon();
  }

  end(): void {
    if (this.state === 'open') this.state = 'ending';
    this.sendSoon();
  }

  destroy(): void {
    for (const end of [this, this.other]) {
      end.state = 'closed';
      end.unsent.length = end.pendingSize = 0;
      end.reportClose();
    }
  }

  private reportClose(): void {
    const { listener } = this;
    this.listener = undefined;
    void Promise.resolve().then(() => listener?.closed('closed by the peer'));
  }

  private sendSoon(): void {
    void Promise.resolve().then(() => this.send());
  }

  private send(): void {
    const { other, unsent } = this;
    while (!other.isPaused && other.listener !== undefined) {
      const next = unsent.shift();
      if (next === undefined) break;
      this.pendingSize -= next.bytes.length;
      other.listener.data(next.bytes);
      next.written?.();
      this.listener?.drained();
    }
    if (this.state === 'ending' && unsent.length === 0) this.destroy();
  }
}

/** Both ends of a connection that needs no socket. */
export function localStreams(clientAddress: HostAddress, serverAddress: HostAddress): { client: ByteStream; server: ByteStream } {
  const client = new LocalStream(clientAddress, serverAddress);
  const server = new LocalStream(serverAddress, clientAddress);
  client.other = server;
  server.other = client;
  return { client, server };
}
