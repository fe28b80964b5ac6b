import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { Clock } from 'rocketmq-core/internal/runtime';
import { KIB, MIB } from 'rocketmq-core/internal/base';
import type { HostAddress } from 'rocketmq-core/internal/protocol';
import { Code } from '../wire/enums.js';
import { GrpcRefusal, GrpcStatus, refuse } from '../wire/status.js';
import type { Allowances } from './allowances.js';
import { MessageSplitter } from './message-splitter.js';

/** What a client may send on a stream that is not read. */
export const WINDOW_SIZE = MIB;
/** Counts for the objects of a call or of a message. */
export const OVERHEAD_SIZE = 2 * KIB;
/** More than any chunk of a stream, so a large message is never complete while its stream is paused. */
const LARGE_SIZE = 64 * KIB;
/** Responses up to this size are sent whatever the allowance says. The number of streams limits them. */
const SHORT_SIZE = KIB;
/** For a call with a later deadline or without one. */
const TIMEOUT_MS_MAX = 120_000;
const HEADERS = { 'content-type': 'application/grpc' };
const HEADERS_WITH_ENCODINGS = { ...HEADERS, 'grpc-accept-encoding': 'identity' };
/** Node copies the options and sets `endStream`. Adding a field to such a copy costs a new hidden class each time. */
const RESPONSE_OPTIONS = { waitForTrailers: true, endStream: false, sendDate: false };
const SUCCESS = { 'grpc-status': String(GrpcStatus.OK) };
const unitsMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };

/** The connection of a call. */
export interface Channel {
  readonly remote: HostAddress;
  readonly isClosed: boolean;
  readonly allowances: Allowances;
  /** Ends the limits for clients that have not logged in. */
  loggedIn(): void;
  /** Resolves with true when the client has received all that was sent so far, and with false when the connection closes first. */
  confirmReceipt(): Promise<boolean>;
  /** Calls `attempt` whenever memory may have become free, until it returns true. */
  whenRoom(attempt: () => boolean): void;
}

export interface SizeLimit {
  readonly sizeMax: number;
  /** Of the refusal. */
  readonly code: number;
}

function timeoutOf(header: string): number {
  const [, count, unit = ''] = /^(\d{1,8})([HMSmun])$/.exec(header) ?? [];
  const unitMs = unitsMs[unit];
  return unitMs === undefined ? TIMEOUT_MS_MAX : Math.min(Number(count) * unitMs, TIMEOUT_MS_MAX);
}

/** One gRPC call: messages with prefixes on an HTTP/2 stream, a deadline, and a status in the trailers. */
export class Call {
  /** Resolves when the stream has closed: with true if the whole response was sent. */
  readonly closed: Promise<boolean>;
  private deadlineMs: number;
  private isEnded = false;
  private isHttpError = false;
  private splitter: MessageSplitter | undefined;
  /** Gives back the memory of the message that is being read, or was read last. */
  private releaseInput: (() => void) | undefined;
  private readonly unsent = new Set<() => void>();

  constructor(
    private readonly stream: ServerHttp2Stream,
    private readonly headers: IncomingHttpHeaders,
    readonly channel: Channel,
    private readonly clock: Clock,
  ) {
    this.deadlineMs = clock.monotonic() + timeoutOf(this.header('grpc-timeout'));
    this.closed = new Promise((resolve) => stream.on('close', () => resolve(stream.sentTrailers !== undefined || this.isHttpError)));
  }

  /** Empty when it is missing. */
  header(name: string): string {
    return String(this.headers[name] ?? '');
  }

  leftMs(): number {
    return this.deadlineMs - this.clock.monotonic();
  }

  /** Whether nothing more can be written. */
  get isOver(): boolean {
    return this.isEnded || this.stream.closed || this.stream.destroyed;
  }

  /** Reads the request of a call that has one. @throws Refusal */
  readOne(limit: SizeLimit): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const received = (message: Buffer) => {
        this.splitter = undefined;
        resolve(message);
      };
      this.read(limit, received, (error) =>
        reject(error ?? new GrpcRefusal(GrpcStatus.INTERNAL, 'the call ended before its request arrived')),
      );
    });
  }

  /**
   * Reads until the client ends its side. Such a call has no deadline: Java's SDK asks for 60 years.
   * @throws Refusal, and what `handle` rejects with
   */
  readAll(limit: SizeLimit, handle: (message: Buffer) => Promise<void>): Promise<void> {
    this.removeDeadline();
    return new Promise((resolve, reject) => {
      const received = (message: Buffer) => {
        const release = this.releaseInput;
        this.releaseInput = undefined;
        handle(message).finally(release).catch(reject);
      };
      this.read(limit, received, (error) => (error === undefined ? resolve() : reject(error)));
    });
  }

  /** Sends more of the response. Cancels the call of a client that leaves too much unread. */
  write(bytes: Buffer): void {
    if (this.isOver) return;
    if (!this.channel.allowances.output.fits(bytes.length + OVERHEAD_SIZE)) return this.cancel();
    const release = this.beginWrite(bytes.length + OVERHEAD_SIZE);
    this.stream.write(bytes, () => {
      this.unsent.delete(release);
      release();
    });
  }

  /** Sends the rest of the response, and the trailers. @returns false when the bytes were not sent */
  end(bytes: Buffer | undefined, status: number = GrpcStatus.OK, message = ''): boolean {
    if (this.isOver) return false;
    const size = bytes?.length ?? 0;
    if (size > SHORT_SIZE && !this.channel.allowances.output.fits(size)) {
      this.end(
        undefined,
        GrpcStatus.RESOURCE_EXHAUSTED,
        'the response was dropped, because too many earlier responses are still waiting to be read by gRPC clients',
      );
      return false;
    }
    const { stream } = this;
    const trailers =
      status === GrpcStatus.OK
        ? SUCCESS
        : {
            'grpc-status': status,
            'grpc-message': encodeURIComponent(Buffer.from(message).toString()),
          };
    this.isEnded = true;
    if (this.deadlineMs === Infinity) this.deadlineMs = this.clock.monotonic() + TIMEOUT_MS_MAX;
    this.beginWrite(size);
    stream.on('wantTrailers', () => stream.sendTrailers(trailers));
    stream.end(bytes);
    // The stream closes only when the rest of the request has been read and dropped.
    stream.resume();
    return true;
  }

  /** Answers a request that is not a gRPC call. Its client would take the status 200 of a gRPC error for success. */
  endWithHttpError(status: number): void {
    if (this.isOver) return;
    this.isEnded = this.isHttpError = true;
    this.stream.respond({ ':status': status, allow: 'POST' }, { endStream: true });
    this.stream.resume();
  }

  /** For a stream that lasts as long as its client wants. */
  removeDeadline(): void {
    this.deadlineMs = Infinity;
  }

  cancel(): void {
    this.stream.close(constants.NGHTTP2_CANCEL);
    this.stream.destroy();
  }

  /** Gives all memory back, when the stream has closed and the work for it has ended. */
  release(): void {
    // Node's table of streams keeps a closed one until a full collection (see `Roster`), and its listeners would keep the whole call.
    this.stream.removeAllListeners();
    this.releaseInput?.();
    for (const release of this.unsent) release();
  }

  private beginWrite(size: number): () => void {
    const { stream } = this;
    if (!stream.headersSent)
      stream.respond(this.headers['grpc-encoding'] === undefined ? HEADERS : HEADERS_WITH_ENCODINGS, RESPONSE_OPTIONS);
    const release = this.channel.allowances.output.take(size);
    this.unsent.add(release);
    return release;
  }

  private read(limit: SizeLimit, received: (message: Buffer) => void, ended: (error?: Error) => void): void {
    const stop = (error?: Error) => {
      if (this.splitter !== undefined) ended(error);
      this.splitter = undefined;
    };
    this.splitter = new MessageSplitter({
      announced: (size, isCompressed) => (isCompressed ? this.refuseCompressed() : this.reserve(size, limit)),
      received: (message) => {
        received(message);
        return this.splitter !== undefined;
      },
    });
    this.stream.on('end', stop).on('close', stop);
    this.stream.on('data', (chunk: Buffer) => {
      try {
        if (!this.isEnded) this.splitter?.push(chunk);
      } catch (error) {
        stop(error as Error);
      }
    });
  }

  private refuseCompressed(): never {
    if (['', 'identity'].includes(this.header('grpc-encoding')))
      throw new GrpcRefusal(GrpcStatus.INTERNAL, 'the message is compressed, but grpc-encoding does not specify a compression algorithm');
    throw new GrpcRefusal(GrpcStatus.UNIMPLEMENTED, 'compressed gRPC messages are not supported: grpc-encoding must be identity');
  }

  private reserve(size: number, { sizeMax, code }: SizeLimit): void {
    if (size > sizeMax) {
      const setting = code === Code.MESSAGE_BODY_TOO_LARGE ? " that follows from the broker's maxMessageSize" : '';
      refuse(code, `the request is ${size} bytes, which exceeds the limit of ${sizeMax} bytes${setting}`);
    }
    const { calls, large, paused } = this.channel.allowances;
    const allowance = size > LARGE_SIZE ? large : calls;
    if (allowance.fits(size + OVERHEAD_SIZE)) this.releaseInput = allowance.take(size + OVERHEAD_SIZE);
    else if (allowance === large && paused.fits(WINDOW_SIZE)) this.pauseUntilFits(size);
    else refuse(Code.TOO_MANY_REQUESTS, 'the total size of pending requests has reached connectionInputSizeMax or serverInputSizeMax');
  }

  private pauseUntilFits(size: number): void {
    const { large, paused } = this.channel.allowances;
    this.releaseInput = paused.take(WINDOW_SIZE);
    this.stream.pause();
    this.channel.whenRoom(() => {
      if (this.isOver) return true;
      if (!large.fits(size)) return false;
      this.releaseInput?.();
      this.releaseInput = large.take(size);
      this.stream.resume();
      return true;
    });
  }
}
