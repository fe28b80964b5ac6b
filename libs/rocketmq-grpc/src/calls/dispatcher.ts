import { constants } from 'node:http2';
import { KIB, MIB } from 'rocketmq-core/internal/base';
import { RefusalLog } from 'rocketmq-core/internal/remoting';
import { SerialQueue } from 'rocketmq-core/internal/runtime';
import { formatHost } from 'rocketmq-core/internal/protocol';
import type { ClientIdentity } from '../cluster/broker-link.js';
import type { Call, SizeLimit } from '../server/call.js';
import { Code } from '../wire/enums.js';
import type { MessageName } from '../wire/schema.js';
import { GrpcRefusal, GrpcStatus, refuse, type Status, statusOf } from '../wire/status.js';
import { acknowledgeMethods } from './acknowledging.js';
import { clientMethods } from './clients.js';
import { Health, isHealthPath } from './health.js';
import { authenticate, authorize } from './login.js';
import type { CallParts, Method } from './method.js';
import { checkNamespaces } from './namespaces.js';
import { ReceiveMessage } from './receive.js';
import { routeMethods } from './routes.js';
import { sendMethods } from './sending.js';
import { Turns } from './turns.js';

const SERVICE_NAME = 'apache.rocketmq.v2.MessagingService';
const SERVICE = `/${SERVICE_NAME}/`;
const LITE_PATH = `${SERVICE}SyncLiteSubscription`;
const REQUEST_LIMIT: SizeLimit = { sizeMax: MIB, code: Code.PAYLOAD_TOO_LARGE };
/** For the properties of a send. */
const SEND_EXTRA_SIZE = 256 * KIB;

/** As in Apache's proxy, the calls for pull consumers are missing. No SDK makes them. */
const methods = { ...routeMethods, ...clientMethods, ...sendMethods, ReceiveMessage, ...acknowledgeMethods };
const byPath = new Map(Object.entries(methods).map(([name, method]) => [SERVICE + name, method as Method<MessageName>]));

/** Takes each call through login, decoding and permissions to its method, and turns an error into the response. */
export class Dispatcher {
  private readonly parts: CallParts;
  private readonly refusals: RefusalLog;
  private readonly health: Health;
  private readonly turns: Turns;
  private readonly streams = new Set<Call>();
  private isStopped = false;

  constructor(parts: Omit<CallParts, 'noteRefusal'>) {
    this.parts = { ...parts, noteRefusal: (call, status) => this.noteRefusal(call, status) };
    this.refusals = new RefusalLog(parts.clock, parts.logger);
    this.turns = new Turns(parts.clock);
    this.health = new Health(SERVICE_NAME, parts.codec);
  }

  async serve(call: Call): Promise<void> {
    const path = call.header(':path');
    const method = byPath.get(path);
    if (!/^application\/grpc(?:$|[+;])/.test(call.header('content-type')))
      return call.endWithHttpError(constants.HTTP_STATUS_UNSUPPORTED_MEDIA_TYPE);
    if (call.header(':method') !== 'POST') return call.endWithHttpError(constants.HTTP_STATUS_METHOD_NOT_ALLOWED);
    if (isHealthPath(path)) return this.health.serve(call);
    if (method === undefined && path !== LITE_PATH) return void call.end(undefined, GrpcStatus.UNIMPLEMENTED, 'unknown method');
    try {
      const identity = authenticate(call, this.parts.cluster.host);
      if (method === undefined) refuse(Code.NOT_IMPLEMENTED, 'lite topics are not supported');
      if (method.request === 'TelemetryCommand') return await this.serveStream(method, call);
      const bytes = await call.readOne(this.limitOf(method));
      await this.turns.take();
      await this.serveRequest(method, bytes, call, identity);
    } catch (error) {
      this.refuse(call, error, GrpcStatus.OK);
    }
  }

  /** Ends the telemetry streams without an error, on which Node's SDK may crash. The SDKs open new ones. */
  stop(): void {
    this.isStopped = true;
    this.refusals.stop();
    this.health.stop();
    for (const call of this.streams) call.end(undefined);
  }

  private limitOf({ request }: Method<MessageName>): SizeLimit {
    if (request !== 'SendMessageRequest') return REQUEST_LIMIT;
    return { sizeMax: this.parts.cluster.host.config.maxMessageSize + SEND_EXTRA_SIZE, code: Code.MESSAGE_BODY_TOO_LARGE };
  }

  private serveRequest(method: Method<MessageName>, bytes: Buffer, call: Call, identity: ClientIdentity): Promise<void> {
    const { codec, cluster, clients, settings } = this.parts;
    const request = codec.decode(method.request, bytes);
    const needs = method.needs(request);
    checkNamespaces(needs, call, settings);
    authorize(identity, needs, cluster.host);
    const client = clients.clientOf(identity, call.channel);
    return client.run(call, () => method.serve(request, { call, client }, this.parts));
  }

  /** A stream can outlive a password, so the login is checked for each message. */
  private async serveStream(method: Method<MessageName>, call: Call): Promise<void> {
    const messages = new SerialQueue();
    const serveOne = async (bytes: Buffer) => {
      if (!call.isOver) await this.serveRequest(method, bytes, call, authenticate(call, this.parts.cluster.host));
    };
    const fail = (error: unknown) =>
      this.refuse(call, error, statusOf(error).code < Code.INTERNAL_ERROR ? GrpcStatus.INVALID_ARGUMENT : GrpcStatus.INTERNAL);
    this.streams.add(call);
    await call.readAll(REQUEST_LIMIT, (bytes) => messages.run(() => serveOne(bytes).catch(fail))).catch(fail);
    await messages.drained();
    this.streams.delete(call);
    call.end(undefined);
  }

  private refuse(call: Call, error: unknown, usualGrpcStatus: number): void {
    const status = statusOf(error);
    const grpcStatus = error instanceof GrpcRefusal ? error.grpcStatus : usualGrpcStatus;
    this.noteRefusal(call, status);
    // Every response has its status in field 1, and this one has nothing else.
    call.end(this.parts.codec.encode('HeartbeatResponse', [{ status }]), grpcStatus, grpcStatus === GrpcStatus.OK ? '' : status.message);
  }

  private noteRefusal(call: Call, { code, message: reason }: Status): void {
    if (code === Code.OK || call.isOver || this.isStopped) return;
    this.refusals.note({ client: formatHost(call.channel.remote), request: call.header(':path').slice(SERVICE.length), code, reason });
  }
}
