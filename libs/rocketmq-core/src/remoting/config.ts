import { KIB, MIB } from '../base/index.js';
import { defaultFrameLimits, type FrameLimits } from '../protocol/index.js';

/** Limits of one server or one client. Sizes in bytes, times in milliseconds. */
export interface RemotingLimits extends FrameLimits {
  /** Connections of a server; further ones are closed at once. */
  readonly connectionsMax: number;
  /** Bytes of the requests of one connection that are being handled. Above this limit the connection is not read. */
  readonly inputBytesMax: number;
  /** The same limit for all connections together. */
  readonly inputBytesTotalMax: number;
  /** Requests of one connection that are being handled, without held pulls. Above this limit the connection is not read. */
  readonly requestsMax: number;
  /** Bytes that wait for the socket of one connection. Above this limit only short answers are added. */
  readonly outputBytesMax: number;
  /** The same limit for all connections together. */
  readonly outputBytesTotalMax: number;
  /** An accepted connection is not read while more than this many bytes wait for its socket. */
  readonly outputPauseSize: number;
  /** Bytes that each connection may use beyond the limits for all, so that no connection is starved: see `Budget.share`. */
  readonly fairShareSize: number;
  /** A connection without traffic in either direction for this long is closed. As Java: serverChannelMaxIdleTimeSeconds. */
  readonly idleMs: number;
  /** A connection is closed when a frame is still incomplete after this time. */
  readonly frameTimeoutMs: number;
  readonly connectTimeoutMs: number;
}

/** Stricter limits for a connection until the hooks of the server have accepted a signed request. */
export interface NewcomerLimits {
  readonly frameSizeMax: number;
  readonly requestsMax: number;
  /** Without any accepted request, the connection is closed then. */
  readonly timeoutMs: number;
}

export const defaultLimits: RemotingLimits = {
  ...defaultFrameLimits,
  connectionsMax: 65_535,
  inputBytesMax: 32 * MIB,
  inputBytesTotalMax: 256 * MIB,
  requestsMax: 16_384,
  outputBytesMax: 64 * MIB,
  outputBytesTotalMax: 512 * MIB,
  outputPauseSize: 4 * MIB,
  fairShareSize: 256 * KIB,
  idleMs: 120_000,
  frameTimeoutMs: 120_000,
  connectTimeoutMs: 3000,
};
