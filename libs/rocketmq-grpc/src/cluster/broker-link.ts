import { addressOf } from 'rocketmq-core/internal/broker';
import { RemotingClient, type Answer, type Network, type Route, type TlsClient } from 'rocketmq-core/internal/remoting';
import { countdown, sleep, type Clock, type Logger } from 'rocketmq-core/internal/runtime';
import { isOperationFailed, OperationFailed } from 'rocketmq-core/internal/base';
import { requestSigning } from 'rocketmq-core/internal/client';
import {
  ResponseCode,
  SendMessageV2,
  type Command,
  type HeaderOf,
  type HostAddress,
  type LanguageName,
} from 'rocketmq-core/internal/protocol';
import { Roster } from '../server/roster.js';
import { type Cluster, RECENT_MS } from './cluster.js';
import type { TopicRoute } from './topic-route.js';

/** Left of a deadline, so that the client reads the reason of a failure instead of running into its own timeout. */
const RESERVE_MS = 100;
/** Longer than a fail-over. */
const PATIENCE_MS_MAX = 15_000;
const PAUSE_MS_MAX = 400;
/** A request that takes this long makes the link look whether its master was replaced. */
const SLOW_MS = 500;
const LATE_MS_MAX = 30_000;

export interface LinkParts {
  readonly cluster: Cluster;
  readonly clock: Clock;
  readonly logger: Logger;
  /** For connections to other brokers. */
  readonly tls: TlsClient | undefined;
}

export interface ClientIdentity {
  readonly clientId: string;
  /** Undefined when clients do not log in. */
  readonly user: string | undefined;
  readonly language: LanguageName;
  /** Of the SDK. */
  readonly version: string;
  readonly remote: HostAddress;
}

/** How long a request may take. A call is one. */
export interface Patience {
  leftMs(): number;
  /** Whether a failed request is not to be repeated. */
  readonly isOver: boolean;
}

export const oneAttempt = (timeoutMs: number): Patience => ({ leftMs: () => timeoutMs, isOver: true });

interface Forwarded<C extends Command> {
  readonly brokerName: string;
  readonly header: HeaderOf<C['request']>;
  readonly body?: Buffer;
  readonly ext?: ReadonlyMap<string, string>;
  /** Default: the rest of the patience. */
  readonly timeoutMs?: number;
  /** Gets an answer that comes after the timeout. */
  readonly onLate?: (answer: Answer<C>) => Promise<void>;
}

/** The codes of slaves, and of masters that cannot write now. For a send, SLAVE_NOT_AVAILABLE means that it was stored. */
const isUnavailable = (command: Command, code: number): boolean =>
  code === ResponseCode.SYSTEM_BUSY ||
  code === ResponseCode.SERVICE_NOT_AVAILABLE ||
  (code === ResponseCode.SLAVE_NOT_AVAILABLE && command !== SendMessageV2);

/** Reaches the broker of this process without a socket, under the address of the client. */
function networkOf(cluster: Cluster, remote: HostAddress): Network {
  const { network } = cluster.host.runtime;
  return {
    listen: (endpoint, options) => network.listen(endpoint, options),
    dial: async (endpoint, options) =>
      cluster.localAt(addressOf({ text: endpoint.host }, endpoint.port))?.connect(remote) ?? network.dial(endpoint, options),
  };
}

/**
 * The remoting connections of one client. They are signed with the keys of its user: handles and transaction ids contain offsets that a client can
 * forge, and only the broker knows to which topic an offset belongs.
 */
export class BrokerLink {
  readonly remoting: RemotingClient;
  /** Set when the client has left or the gateway stops. Requests are then neither repeated nor held. */
  isClosing = false;
  private readonly running = new Roster<{ topic: string; brokerName: string; address: string; sinceMs: number }>();

  /** @param routes answer the requests of brokers */
  constructor(
    { user, language, remote }: ClientIdentity,
    routes: readonly Route[],
    private readonly parts: LinkParts,
  ) {
    const { cluster, clock, logger, tls } = parts;
    const hooks = user === undefined ? [] : [requestSigning(() => ({ accessKey: user, secretKey: cluster.host.access.passwordOf(user) }))];
    this.remoting = new RemotingClient({ clock, logger, routes, hooks, tls, identity: { language }, network: networkOf(cluster, remote) });
  }

  /**
   * Sends a request to a master of the topic. While that is unavailable, asks for the route again and repeats the request.
   * @param requestFor called for each attempt
   * @throws Refusal, OperationFailed
   */
  async forward<C extends Command>(
    topic: string,
    command: C,
    patience: Patience,
    requestFor: (route: TopicRoute) => Forwarded<C>,
  ): Promise<Answer<C>> {
    const { cluster, clock } = this.parts;
    const ownLeftMs = countdown(clock, PATIENCE_MS_MAX);
    const mayRepeatAfter = (pauseMs: number) =>
      !patience.isOver && !this.isClosing && Math.min(patience.leftMs(), ownLeftMs()) > pauseMs + 2 * RESERVE_MS;
    let route = await cluster.route(topic);
    for (let pauseMs = RECENT_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      const request = requestFor(route);
      try {
        const answer = await this.attempt(route, command, request, patience.leftMs());
        if (!isUnavailable(command, answer.code) || !mayRepeatAfter(pauseMs)) return answer;
      } catch (error) {
        const isUnknownBroker = pauseMs > RECENT_MS && !route.has(request.brokerName);
        if (!isOperationFailed(error) || isUnknownBroker || !mayRepeatAfter(pauseMs)) throw error;
      }
      await sleep(clock, pauseMs);
      route = await cluster.route(topic, RECENT_MS);
      // The client may have repeated its send and gone on, so that this one would be stored behind later messages.
      if (patience.isOver) throw new OperationFailed('aborted', 'the call ended before its request could be repeated');
    }
  }

  /** A frozen or cut-off master closes no connection. Closing it here sends its requests to the next master. */
  leaveReplacedMasters(nowMs: number): void {
    for (const { topic, brokerName, address, sinceMs } of this.running.items()) {
      if (nowMs - sinceMs < SLOW_MS) continue;
      const leave = ({ masters }: TopicRoute) => {
        if ((masters.get(brokerName) ?? address) !== address)
          this.remoting.disconnect(address, 'the master of the replica set has changed');
      };
      this.parts.cluster.route(topic, SLOW_MS).then(leave, () => undefined);
    }
  }

  private async attempt<C extends Command>(route: TopicRoute, command: C, request: Forwarded<C>, leftMs: number): Promise<Answer<C>> {
    const { cluster } = this.parts;
    const {
      brokerName,
      header,
      body,
      ext,
      onLate,
      timeoutMs = Math.max(RESERVE_MS, Math.min(leftMs - RESERVE_MS, PATIENCE_MS_MAX)),
    } = request;
    const address = route.masters.get(brokerName);
    if (address === undefined)
      throw new OperationFailed(
        'unavailable',
        `the route of the topic ${route.topic} lists no master for broker ${JSON.stringify(brokerName)}`,
      );
    const running = { topic: route.topic, brokerName, address, sinceMs: this.parts.clock.monotonic() };
    let code: number | undefined;
    // The broker of this process cannot freeze alone. Watching its held requests would cost a route lookup each second.
    const place = onLate === undefined || cluster.localAt(address) === undefined ? this.running.add(running) : undefined;
    try {
      // The name lets a broker that has received the address of another one refuse the request.
      const named = { ...header, bname: brokerName };
      const asked = this.remoting.invoke(address, command, named, { body, ext, timeoutMs: onLate ? timeoutMs + LATE_MS_MAX : timeoutMs });
      const answer = await (onLate ? this.inTime(asked, timeoutMs, onLate) : asked);
      code = answer.code;
      return answer;
    } finally {
      if (place !== undefined) this.running.remove(place);
      if (!this.isClosing) cluster.noteOutcome(address, code === undefined || isUnavailable(command, code));
      // The topic or the queue may be gone. The client's next attempt then finds the new route.
      if (code === ResponseCode.TOPIC_NOT_EXIST || code === ResponseCode.INVALID_PARAMETER) await cluster.route(route.topic, 0);
    }
  }

  private inTime<T>(asked: Promise<T>, timeoutMs: number, onLate: (answer: T) => Promise<void>): Promise<T> {
    return new Promise((resolve, reject) => {
      const timeOut = () => {
        reject(new OperationFailed('timeout', `the broker did not respond within ${timeoutMs} ms`));
        asked.then(onLate).catch(() => undefined);
      };
      const timer = this.parts.clock.after(timeoutMs, timeOut, 'timeout');
      asked.finally(() => timer.cancel()).then(resolve, reject);
    });
  }
}
