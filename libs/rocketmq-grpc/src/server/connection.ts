import { constants, type IncomingHttpHeaders, performServerHandshake, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Clock, Logger } from 'rocketmq-core/internal/runtime';
import { KIB, messageOf, MIB } from 'rocketmq-core/internal/base';
import type { GatewayHost } from 'rocketmq-core/internal/broker';
import { formatHost, type HostAddress } from 'rocketmq-core/internal/protocol';
import { GrpcStatus } from '../wire/status.js';
import type { Allowances } from './allowances.js';
import { Call, type Channel, OVERHEAD_SIZE, WINDOW_SIZE } from './call.js';
import { Roster } from './roster.js';

const STREAMS_MAX = 2048;
const HEADERS_SIZE_MAX = 16 * KIB;
const HEADER_FIELDS_MAX = 64;
const PING_AFTER_MS = 30_000;
const PING_TIMEOUT_MS = 20_000;
/** The limits of nghttp2, beyond which it takes no more streams but leaves the socket open. */
const RESETS_MAX = 1000;
const RESETS_PER_SECOND = 33;
const NOT_HTTP2 = 'the client is not using gRPC: remoting clients must connect to the name server';

export interface ConnectionTraits {
  readonly config: GatewayHost['config'];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly newAllowances: () => Allowances;
  /** Resolves when the work for the call has ended. */
  readonly serve: (call: Call) => Promise<void>;
}

/** An accepted socket with its HTTP/2 session, and the limits of both. Knows no call by name. */
export class Connection implements Channel {
  readonly allowances: Allowances;
  private session: ServerHttp2Session | undefined;
  /** A cancelled call stays here until its work has ended. */
  private readonly calls = new Roster<Call>();
  private readonly waitingForRoom = new Set<() => boolean>();
  private isLoggedIn: boolean;
  private readonly openedAtMs: number;
  private usedAtMs: number;
  private pingAtMs: number;
  private isPinging = false;
  private resets = 0;
  private unconfirmed: PromiseWithResolvers<boolean> | undefined;
  private isConfirming = false;

  constructor(
    private readonly socket: Socket,
    readonly remote: HostAddress,
    private readonly traits: ConnectionTraits,
  ) {
    this.allowances = traits.newAllowances();
    this.isLoggedIn = !traits.config.authenticationEnabled;
    this.openedAtMs = this.usedAtMs = traits.clock.monotonic();
    this.pingAtMs = this.openedAtMs + PING_AFTER_MS;
    socket.once('close', () => this.unconfirmed?.resolve(false));
  }

  get isClosed(): boolean {
    return this.socket.destroyed;
  }

  /** @param carrier the socket itself, or TLS on it @param first bytes that were read from it already */
  begin(carrier: Socket, first?: Buffer): void {
    const { config } = this.traits;
    if (first !== undefined && !'PRI '.startsWith(first.toString('latin1', 0, 4))) return this.close(NOT_HTTP2, 'warn');
    if (first !== undefined) carrier.pause().unshift(first);
    const session = (this.session = performServerHandshake(carrier, {
      maxHeaderListPairs: HEADER_FIELDS_MAX,
      // Node refuses new streams beyond this many megabytes. The allowances limit the memory, and give better answers.
      maxSessionMemory: Math.ceil((config.connectionOutputSizeMax + 2 * config.connectionInputSizeMax + 32 * MIB) / 1e6),
      settings: { maxHeaderListSize: HEADERS_SIZE_MAX, maxConcurrentStreams: this.streamsMax },
    }));
    session.on('error', (error) => this.close(messageOf(error)));
    session.on('stream', (stream, headers) => this.accept(stream, headers));
    if (this.isLoggedIn) this.widen();
  }

  loggedIn(): void {
    if (this.isLoggedIn) return;
    this.isLoggedIn = true;
    this.widen();
  }

  confirmReceipt(): Promise<boolean> {
    return this.isClosed ? Promise.resolve(false) : (this.unconfirmed ??= Promise.withResolvers<boolean>()).promise;
  }

  whenRoom(attempt: () => boolean): void {
    this.waitingForRoom.add(attempt);
  }

  /** Called each second, which spares every call a timer. */
  review(nowMs: number): void {
    const { loginTimeout, serverChannelMaxIdleTimeSeconds } = this.traits.config;
    if (this.calls.size > 0) this.usedAtMs = nowMs;
    this.resets = Math.max(0, this.resets - RESETS_PER_SECOND);
    for (const call of this.calls.items()) if (call.leftMs() < 0) call.cancel();
    this.offerRoom();
    this.requestConfirmation();
    if (!this.isLoggedIn && nowMs - this.openedAtMs >= loginTimeout) this.close('the client did not authenticate within loginTimeout');
    else if (nowMs - this.usedAtMs >= serverChannelMaxIdleTimeSeconds * 1000) this.close('idle');
    else if (nowMs >= this.pingAtMs) this.ping(nowMs);
  }

  /** Sends GOAWAY. Resolves when the open calls have ended. */
  async drain(): Promise<void> {
    const { session } = this;
    if (session === undefined || session.destroyed) return this.close('the gateway was stopped');
    await new Promise<void>((resolve) => session.once('close', resolve).close());
  }

  close(reason: string, level: 'debug' | 'warn' = 'debug'): void {
    if (!this.isClosed) this.traits.logger.log(level, 'gRPC connection closed', { peer: formatHost(this.remote), reason });
    this.session?.destroy();
    this.socket.destroy();
  }

  private get streamsMax(): number {
    return this.isLoggedIn ? STREAMS_MAX : this.traits.config.loginRequestsMax;
  }

  private widen(): void {
    const { session } = this;
    if (session === undefined || session.destroyed) return;
    session.settings({ maxConcurrentStreams: STREAMS_MAX, initialWindowSize: WINDOW_SIZE });
    session.setLocalWindowSize(4 * WINDOW_SIZE);
  }

  /** Also of busy clients: one that sends calls and reads nothing must not keep its responses in memory. */
  private ping(nowMs: number): void {
    const { session } = this;
    if (this.isPinging || session === undefined || session.destroyed) return this.close('the client is inactive');
    this.isPinging = true;
    this.pingAtMs = nowMs + PING_TIMEOUT_MS;
    session.ping((error) => {
      if (error !== null) return;
      this.isPinging = false;
      this.pingAtMs = nowMs + PING_AFTER_MS;
    });
  }

  /** One PING confirms all earlier responses. It has no timeout, because a handler may block the client just after a delivery. */
  private requestConfirmation(): void {
    const { session, unconfirmed } = this;
    if (unconfirmed === undefined || this.isConfirming || session?.destroyed !== false) return;
    this.unconfirmed = undefined;
    this.isConfirming = true;
    session.ping((error) => {
      this.isConfirming = false;
      unconfirmed.resolve(error === null);
    });
  }

  private accept(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    // The event `close` follows each error.
    stream.on('error', () => undefined);
    const call = new Call(stream, headers, this, this.traits.clock);
    const release = this.allowances.calls.take(OVERHEAD_SIZE);
    this.usedAtMs = this.traits.clock.monotonic();
    const place = this.calls.add(call);
    void call.closed.then((isAnswered) => {
      if (!isAnswered && ++this.resets >= RESETS_MAX) this.close('the client cancelled too many calls', 'warn');
    });
    void this.serve(call, stream).then(() => {
      release();
      call.release();
      this.calls.remove(place);
      this.offerRoom();
    });
  }

  private async serve(call: Call, stream: ServerHttp2Stream): Promise<void> {
    try {
      // An answer would need an open stream, and a client may leave thousands of those on each connection.
      if (!this.allowances.calls.fits(0)) stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
      else if (this.calls.size > STREAMS_MAX * 2)
        call.end(undefined, GrpcStatus.RESOURCE_EXHAUSTED, 'too many cancelled calls are still running');
      else await this.traits.serve(call);
    } catch (error) {
      this.traits.logger.log('error', 'a gRPC call failed', { peer: formatHost(this.remote), error: messageOf(error) });
      call.cancel();
    }
    await call.closed;
  }

  private offerRoom(): void {
    for (const attempt of this.waitingForRoom) if (attempt()) this.waitingForRoom.delete(attempt);
  }
}
