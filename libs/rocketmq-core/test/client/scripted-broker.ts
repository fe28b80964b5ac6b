import {
  type Command,
  decodeLockBatchRequestBody,
  encodeGetConsumerListByGroupResponseBody,
  encodeLockBatchResponseBody,
  encodeTopicRouteData,
  GetConsumerListByGroup,
  GetMaxOffset,
  GetMinOffset,
  GetRouteinfoByTopic,
  HeartBeat,
  LitePullMessage,
  LockBatchMq,
  type HeaderOf,
  PullMessage,
  QueryConsumerOffset,
  ResponseCode,
  SELF_TEST_TOPIC,
  SendMessageV2,
  SendReplyMessageV2,
  UnregisterClient,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import { type Handler, RemotingServer, type Request, route, type Route } from '../../src/remoting/index.js';
import { silentLogger, SystemClock } from '../../src/runtime/index.js';

type SendHandler = Handler<typeof SendMessageV2>;

const holdUntilClose: Handler<typeof PullMessage> = (request) => {
  request.hold();
  return new Promise((resolve) => request.peer.onClose(() => resolve({ code: ResponseCode.SYSTEM_ERROR })));
};

/** A name server and broker whose answers the test decides. It has one topic, `T`, with one queue. */
export class ScriptedBroker {
  /** Names of the received requests, and the commits with their offsets. */
  readonly requests: string[] = [];
  /** Names of the requests that get no answer. */
  readonly unanswered = new Set<string>();
  /** Answer to every commit. */
  commitCode: number = ResponseCode.SUCCESS;
  /** Called before each request is handled. Throws RequestRejected to refuse it. */
  check: (request: Request<Command>) => void = () => undefined;
  send: SendHandler = () => ({ code: 0, header: { msgId: 'O', queueId: 0, queueOffset: 0 } });
  pull = holdUntilClose;
  /** The brokers that the route names, by id. Default: this one as the master. */
  replicas: Record<number, ScriptedBroker> = { 0: this };
  /** Whether the topic is there. */
  hasTopic = true;
  /** Whether groups have a committed offset. */
  hasOffset = true;
  /** Heartbeats are answered after this. */
  heartbeatGate: Promise<unknown> = Promise.resolve();
  private address = '';
  readonly server = new RemotingServer({
    host: '127.0.0.1',
    port: 0,
    routes: this.routes(),
    clock: new SystemClock(),
    logger: silentLogger,
    hooks: [{ before: (request) => this.check(request) }],
  });
  private clientId = '';

  static async start(): Promise<ScriptedBroker> {
    const broker = new ScriptedBroker();
    const { host, port } = await broker.server.start();
    broker.address = `${host}:${port}`;
    return broker;
  }

  get namesrvAddr(): string {
    return this.address;
  }

  /** Sends a request to the only client, over its connection. */
  ask<C extends Command>(command: C, header: HeaderOf<C['request']>) {
    const [peer] = this.server.peers;
    if (peer === undefined) throw new Error('no client is connected');
    return peer.invoke(command, header, { timeoutMs: 1000 });
  }

  stop(): Promise<void> {
    return this.server.stop(0);
  }

  private routes(): Route[] {
    const on = <C extends Command>(command: C, handler: Handler<C>) => {
      const handle: Handler<C> = (request) => {
        this.requests.push(command.name);
        return this.unanswered.has(command.name) ? new Promise(() => undefined) : handler(request);
      };
      return route(command, handle, 'default');
    };
    return [
      on(GetRouteinfoByTopic, ({ header }) =>
        (this.hasTopic && header.topic === 'T') || header.topic === SELF_TEST_TOPIC
          ? { code: 0, body: this.route() }
          : { code: ResponseCode.TOPIC_NOT_EXIST },
      ),
      on(HeartBeat, async ({ body }) => {
        await this.heartbeatGate;
        this.clientId = /"clientID":"([^"]*)"/.exec(body?.toString() ?? '')?.[1] ?? '';
        return { code: 0 };
      }),
      on(UnregisterClient, () => ({ code: 0 })),
      on(GetConsumerListByGroup, () => ({ code: 0, body: encodeGetConsumerListByGroupResponseBody({ consumerIdList: [this.clientId] }) })),
      on(QueryConsumerOffset, () => (this.hasOffset ? { code: 0, header: { offset: 7 } } : { code: ResponseCode.QUERY_NOT_FOUND })),
      on(UpdateConsumerOffset, () => ({ code: this.commitCode, remark: 'as the test wants' })),
      on(LockBatchMq, ({ body }) => ({
        code: 0,
        body: encodeLockBatchResponseBody({ lockOKMQSet: decodeLockBatchRequestBody(body).mqSet }),
      })),
      on(GetMinOffset, () => ({ code: 0, header: { offset: 3 } })),
      on(GetMaxOffset, () => ({ code: 0, header: { offset: 9 } })),
      on(PullMessage, (request) => this.pull(request)),
      on(LitePullMessage, holdUntilClose),
      on(SendMessageV2, (request) => this.send(request)),
      on(SendReplyMessageV2, (request) => this.send(request)),
    ];
  }

  private route(): Buffer {
    const brokerAddrs = new Map(Object.entries(this.replicas).map(([id, { address }]) => [Number(id), address]));
    return encodeTopicRouteData({
      brokerDatas: [{ brokerName: 'b', cluster: 'C', brokerAddrs, enableActingMaster: false }],
      queueDatas: [{ brokerName: 'b', readQueueNums: 1, writeQueueNums: 1, perm: 6, topicSysFlag: 0 }],
      filterServerTable: new Map(),
    });
  }
}
