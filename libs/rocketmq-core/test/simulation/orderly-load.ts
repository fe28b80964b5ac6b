import { NameServer } from '../../src/namesrv/index.js';
import {
  decodeLockBatchResponseBody,
  encodeLockBatchRequestBody,
  LockBatchMq,
  ResponseCode,
  UnlockBatchMq,
} from '../../src/protocol/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { SimulatedProcess } from '../../testing/scheduler.js';
import type { Auditor } from './auditor.js';
import { pick } from './faults.js';
import { SET_NAME, type Machine } from './machine.js';
import { QUEUE_COUNT, Sender, TOPIC } from './sender.js';

const NAME_SERVER = { bindAddress: '10.0.2.1', listenPort: 9876 };
const MEMBERS = ['first', 'second', 'third'];
const PAUSE_MAX_MS = 800;
/** Far below the 30 s for which a consumer trusts its lock, and above the time of a fail-over. */
const CALL_DURATIONS_MS = [100, 2000, 12_000];
/** A member keeps its route for this many requests on average, also when that broker is no longer the master. */
const ROUTE_USES = 2;

/** A master finds its slaves by the name server. */
export const orderingConfig = { namesrvAddr: `${NAME_SERVER.bindAddress}:${NAME_SERVER.listenPort}` } as const;

interface Member {
  readonly clientId: string;
  route: Machine | undefined;
}

/**
 * Orderly consumers of one group that never agree on their shares, as during a rebalance. Each locks a queue, runs a call and unlocks the
 * queue. Like Java's, they know nothing of a change of master, so only the brokers keep two calls of one queue apart.
 */
export class OrderlyLoad {
  /** The calls that have begun. */
  callCount = 0;
  /** The member whose call runs, by queue id. */
  private readonly calls = new Map<number, Member>();
  private readonly sender: Sender;

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
  ) {
    this.sender = new Sender(network, auditor, 'l');
  }

  start(): void {
    const { network } = this;
    const clock = new SimulatedProcess(network.scheduler);
    const runtime = {
      clock,
      files: new MemoryFileSystem(),
      random: network.random,
      network: network.attach(NAME_SERVER.bindAddress, clock),
    };
    void new NameServer({ ...runtime, config: { ...NAME_SERVER, allowAnonymous: true } }).start();
    for (const clientId of MEMBERS) void this.consume({ clientId, route: undefined });
  }

  private async consume(member: Member): Promise<never> {
    const { random } = this.network;
    for (;;) {
      await this.sender.pause(random.below(PAUSE_MAX_MS));
      const queueId = random.below(QUEUE_COUNT);
      const answer = await this.ask(LockBatchMq, member, queueId);
      if (answer?.code !== ResponseCode.SUCCESS || decodeLockBatchResponseBody(answer.body).lockOKMQSet.length === 0) continue;
      await this.runCall(member, queueId);
      await this.ask(UnlockBatchMq, member, queueId);
    }
  }

  private async runCall(member: Member, queueId: number): Promise<void> {
    const { random } = this.network;
    const holder = this.calls.get(queueId)?.clientId;
    if (holder !== undefined)
      this.auditor.fail(
        `two calls: ${member.route?.host} gives queue ${queueId} to the ${member.clientId} member during a call of the ${holder}`,
      );
    this.calls.set(queueId, member);
    this.callCount += 1;
    await this.sender.pause(random.below(pick(random, CALL_DURATIONS_MS)));
    this.calls.delete(queueId);
  }

  private async ask(command: typeof LockBatchMq | typeof UnlockBatchMq, member: Member, queueId: number) {
    const { random } = this.network;
    const masters = this.machines.filter(({ isLeading }) => isLeading);
    if (masters.length > 0 && random.below(ROUTE_USES) === 0) member.route = pick(random, masters);
    if (member.route === undefined) return undefined;
    const mqSet = [{ topic: TOPIC, brokerName: SET_NAME, queueId }];
    const body = encodeLockBatchRequestBody({ consumerGroup: 'orderly', clientId: member.clientId, mqSet, onlyThisBroker: false });
    return this.sender.call(member.route, command, {}, body);
  }
}
