import { assert, isPromise, isProtocolViolation, isRequestRejected, messageOf, sizeOf } from '../base/index.js';
import {
  AnswerPrinter,
  type Command,
  decodeRequest,
  encodeAnswer,
  encodeFrame,
  type Frame,
  FrameFlag,
  languageFor,
  ResponseCode,
  ScannedExt,
  VERSION,
  VersionGate,
} from '../protocol/index.js';
import type { Clock, Logger } from '../runtime/index.js';
import { type Identity, NO_EXT, partsOf, serializationFor } from './calls.js';
import type { Connection, RequestSink } from './connection.js';
import type { ServerHook } from './hooks.js';
import { LaterReply, type ReplyListener } from './later-reply.js';
import type { Lane, Lanes, WaitingRequest } from './lanes.js';
import type { Request, Route } from './ports.js';
import type { Reply } from './reply.js';

const REMARK_LENGTH_MAX = 1024;
/** A handler's own remark may list many names, but one that quotes a request must still fit into a header. */
const REPLY_REMARK_LENGTH_MAX = 16 * 1024;
const UNEXPECTED = 'the request failed; see the log of the process that handled it';

function withLimitedRemark(reply: Reply): Reply {
  if (reply.remark === undefined || reply.remark.length <= REPLY_REMARK_LENGTH_MAX) return reply;
  return { ...reply, remark: reply.remark.slice(0, REPLY_REMARK_LENGTH_MAX) };
}

/** Finishes requests. One object serves all of them. */
interface Endings {
  settled(request: OpenRequest, reply: Reply): void;
  failed(request: OpenRequest, error: unknown): void;
}

interface Arrived {
  readonly frame: Frame;
  readonly peer: Connection;
  /** Bytes of the frame. */
  readonly size: number;
  readonly target: Target;
}

/**
 * A request from its arrival to its reply. It occupies a place in its lane and in the limits of its connection. It is its own reply listener, which
 * saves several closures for each request.
 */
class OpenRequest implements Request<Command>, ReplyListener<Command> {
  readonly ext: ReadonlyMap<string, string>;
  readonly body: Buffer | undefined;
  readonly frame: Frame;
  readonly peer: Connection;
  readonly target: Target;
  user: string | undefined = undefined;
  subject: Request<Command>['subject'] = undefined;
  private readonly size: number;
  private counted = true;

  constructor(
    { frame, peer, size, target }: Arrived,
    readonly header: Request<Command>['header'],
    readonly startedMs: number,
    private readonly endings: Endings,
  ) {
    this.frame = frame;
    this.peer = peer;
    this.target = target;
    this.size = size;
    this.ext = frame.ext ?? NO_EXT;
    this.body = frame.body;
    peer.requestBegun(size);
  }

  settled(reply: Reply): void {
    this.endings.settled(this, reply);
  }

  failed(error: unknown): void {
    this.endings.failed(this, error);
  }

  hold(): void {
    // The header is a view of a whole received chunk, which a held request must not keep in memory.
    if (this.counted && this.ext instanceof ScannedExt) this.ext.detach();
    this.leave();
  }

  /** Gives up its places in the lane and in the limits of the connection. */
  leave(): void {
    if (!this.counted) return;
    this.counted = false;
    this.target.lane.leave();
    this.peer.requestEnded(this.size);
  }
}

/** A request that was answered with an error. */
export interface Refusal {
  /** Address of the client. */
  readonly client: string;
  /** Name of the command, or its number when no route serves it. */
  readonly request: string;
  readonly code: number;
  readonly reason: string | undefined;
}

export interface DispatcherOptions {
  readonly routes: readonly Route[];
  readonly lanes: Lanes;
  readonly identity: Identity;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly hooks?: readonly ServerHook[];
  /** Called for each answer whose code is not SUCCESS, but not for errors of this process, which are logged, nor while the server stops. */
  readonly onRefusal?: (refusal: Refusal) => void;
}

interface Target {
  readonly route: Route;
  readonly lane: Lane;
  /** Made at the first answer. A printer is fastest while its answers are alike, so each command has one. */
  printer: AnswerPrinter | undefined;
}

function extOf({ header, ext }: Reply, command: Command | undefined): ReadonlyMap<string, string> | undefined {
  if (command === undefined || header === undefined) return ext;
  return ext === undefined ? encodeAnswer(command, header) : new Map([...encodeAnswer(command, header), ...ext]);
}

const isBundleResult = ({ bundle }: Frame, { body }: Reply): boolean => bundle !== undefined && body === undefined;

/** Finds the handler of a request and sends its reply. Only this class turns errors into responses. */
export class Dispatcher implements RequestSink {
  private readonly targets: ReadonlyMap<number, Target>;
  private readonly hooks: readonly ServerHook[];
  /** For clients that do not know the language of this process. */
  private readonly plainPrinter: AnswerPrinter;
  private readonly endings: Endings = {
    settled: (request, reply) => this.settle(request, reply),
    failed: (request, error) => this.settle(request, this.replyTo(error, request.target.route.command, request.peer)),
  };

  constructor(private readonly options: DispatcherOptions) {
    const { routes, lanes, hooks = [] } = options;
    this.targets = new Map(routes.map((route) => [route.command.code, { route, lane: lanes.get(route.lane), printer: undefined }]));
    assert(this.targets.size === routes.length, 'two handlers are registered for the same request code');
    this.hooks = hooks;
    this.plainPrinter = new AnswerPrinter(languageFor(0, options.identity.language));
  }

  request(frame: Frame, connection: Connection, size: number): void {
    const target = this.targets.get(frame.code);
    if (target === undefined)
      return this.refuse(frame, connection, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ` request type ${frame.code} not supported`);
    if (connection.draining) return this.refuseWhileStopping(frame, connection);
    const { lane } = target;
    if (lane.rejects) return this.busy(frame, connection, '[REJECTREQUEST]system busy, start flow control for a while');
    if (lane.enter()) return this.handle(target, frame, connection, size);
    if (!lane.wait(this.waiting(target, frame, connection, size)))
      return this.busy(frame, connection, '[OVERLOAD]system busy, start flow control for a while');
    connection.requestBegun(size);
  }

  /** A waiting request counts towards the limits of its connection, as a running one does. */
  private waiting(target: Target, frame: Frame, connection: Connection, size: number): WaitingRequest {
    return {
      start: () => {
        this.handle(target, frame, connection, size);
        connection.requestEnded(size);
      },
      refuse: (remark) => {
        this.busy(frame, connection, remark);
        connection.requestEnded(size);
      },
    };
  }

  private busy(frame: Frame, connection: Connection, remark: string): void {
    this.refuse(frame, connection, ResponseCode.SYSTEM_BUSY, remark);
  }

  private handle(target: Target, frame: Frame, connection: Connection, size: number): void {
    const { route, lane } = target;
    const { command } = route;
    const startedMs = this.hooks.length > 0 ? this.options.clock.monotonic() : 0;
    let header: Request<Command>['header'];
    try {
      header = decodeRequest(command, frame.ext);
    } catch (error) {
      lane.leave();
      const reply = this.replyTo(error, command, connection);
      this.noteRefusal(frame, connection, reply);
      return this.respond(frame, connection, target, reply);
    }
    const request = new OpenRequest({ frame, peer: connection, size, target }, header, startedMs, this.endings);
    try {
      for (const hook of this.hooks) hook.before?.(request, route);
      connection.requestAccepted(request.user !== undefined);
      const reply = route.handler(request);
      // Most handlers return their reply directly. Such replies must not wait for a microtask or cost a promise.
      if (reply instanceof LaterReply) reply.whenSettled(request);
      else if (isPromise(reply))
        reply.then(
          (settled) => request.settled(settled),
          (error: unknown) => request.failed(error),
        );
      else request.settled(reply);
    } catch (error) {
      request.failed(error);
    }
  }

  private settle(request: OpenRequest, result: Reply): void {
    const { frame, peer, target, startedMs } = request;
    const reply = withLimitedRemark(result);
    request.leave();
    if (reply.code !== ResponseCode.SUCCESS) this.noteRefusal(frame, peer, reply);
    this.runAfterHooks(request, reply, startedMs);
    this.respond(frame, peer, target, reply);
  }

  private noteRefusal(frame: Frame, { address: client, draining }: Connection, { code, remark: reason }: Reply): void {
    if (draining || reason === UNEXPECTED) return;
    const request = this.targets.get(frame.code)?.route.command.name ?? String(frame.code);
    this.options.onRefusal?.({ client, request, code, reason });
  }

  // The reply is final: a hook that throws must neither change it nor cause a second one.
  private runAfterHooks(request: OpenRequest, reply: Reply, startedMs: number): void {
    for (const hook of this.hooks) {
      try {
        hook.after?.(request, reply, this.options.clock.monotonic() - startedMs);
      } catch (error) {
        this.options.logger.log('error', 'a request hook failed after the request had been handled', { error: messageOf(error) });
      }
    }
  }

  private replyTo(error: unknown, command: Command, connection: Connection): Reply {
    if (isRequestRejected(error)) return { code: error.code, remark: error.remark.slice(0, REMARK_LENGTH_MAX) };
    // The peer learns what was wrong with its request. Errors of this process go to the log only, because they may name paths.
    if (isProtocolViolation(error)) return { code: ResponseCode.SYSTEM_ERROR, remark: messageOf(error).slice(0, REMARK_LENGTH_MAX) };
    const stack = error instanceof Error ? error.stack : undefined;
    this.options.logger.log('error', 'a request failed', {
      request: command.name,
      peer: connection.address,
      error: messageOf(error),
      stack,
    });
    return { code: ResponseCode.SYSTEM_ERROR, remark: UNEXPECTED };
  }

  private needsResponse(frame: Frame, responseCode: number): boolean {
    if ((frame.flag & FrameFlag.ONEWAY) !== 0) return false;
    if (responseCode === ResponseCode.SUCCESS) return true;
    return this.targets.get(frame.code)?.route.command.misreadsError?.(frame, responseCode) !== true;
  }

  private respond(frame: Frame, connection: Connection, target: Target, reply: Reply): void {
    const { command } = target.route;
    if (!this.needsResponse(frame, reply.code) || connection.closed) return reply.release?.();
    try {
      if (isBundleResult(frame, reply)) return connection.pushResult(frame.opaque, reply);
      const printer = this.printerFor(frame, target);
      const size = this.print(printer, frame.opaque, reply, command);
      if (reply.body !== undefined) {
        const buffers = size > 0 ? [Buffer.from(printer.frame), ...partsOf(reply.body)] : this.encode(frame, reply, command);
        if (connection.offer(buffers, reply.release)) return;
        this.refuse(frame, connection, ResponseCode.SYSTEM_BUSY, '[OVERLOAD]the client has not read earlier responses');
      } else if (size > 0) connection.pushCopy(printer.frame, size);
      else connection.push(this.encode(frame, reply, command));
      reply.release?.();
    } catch (error) {
      // A reply that does not fit the row of its command is a bug in the handler. The peer still needs an answer.
      const { code, remark = '' } = this.replyTo(error, command, connection);
      this.refuse(frame, connection, code, remark);
    }
  }

  /** Answers a request to a server that is stopping. Newer clients connect again after GO_AWAY; older ones know only SERVICE_NOT_AVAILABLE. */
  private refuseWhileStopping(frame: Frame, connection: Connection): void {
    const code = frame.version > VersionGate.GO_AWAY ? ResponseCode.GO_AWAY : ResponseCode.SERVICE_NOT_AVAILABLE;
    this.refuse(frame, connection, code, 'the server is shutting down');
  }

  private refuse(frame: Frame, connection: Connection, code: number, remark: string): void {
    this.noteRefusal(frame, connection, { code, remark });
    if (!this.needsResponse(frame, code) || connection.closed) return;
    connection.push(this.encode(frame, { code, remark }, undefined));
  }

  private encode(request: Frame, reply: Reply, command: Command | undefined): Buffer[] {
    const { language, serialization: wanted } = this.options.identity;
    const serialization = serializationFor(reply.code, wanted);
    const frame: Frame = {
      code: reply.code,
      language: languageFor(request.version, language),
      version: VERSION,
      opaque: request.opaque,
      flag: FrameFlag.RESPONSE,
      remark: reply.remark,
      ext: extOf(reply, command),
      body: undefined,
      serialization,
    };
    return encodeFrame(frame, partsOf(reply.body));
  }

  private printerFor({ version }: Frame, target: Target): AnswerPrinter {
    if (version < VersionGate.UNKNOWN_LANGUAGES) return this.plainPrinter;
    return (target.printer ??= new AnswerPrinter(this.options.identity.language));
  }

  /** Prints a reply without its body. @returns the printed size; 0 when the reply needs `encode` */
  private print(printer: AnswerPrinter, opaque: number, { code, remark, header, ext, body }: Reply, command: Command): number {
    if (serializationFor(code, this.options.identity.serialization) !== 'JSON') return 0;
    const bodySize = body === undefined ? 0 : sizeOf(partsOf(body));
    if (header !== undefined) return printer.print(command, { code, opaque, header, ext, remark, bodySize });
    return ext === undefined ? printer.print(command, { code, opaque, header, ext, remark, bodySize }) : 0;
  }
}
