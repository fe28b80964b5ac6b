import { AckMessage, dlqTopic, PopMessage, ResponseCode, SendMessageV2, type Command, type HeaderOf } from '../../src/protocol/index.js';
import { RemotingClient, type Answer } from '../../src/remoting/index.js';
import { silentLogger, SystemClock } from '../../src/runtime/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import type { SeededRandom } from '../../testing/index.js';
import { History } from '../checkers/checkers.js';
import { Watchdog } from '../checkers/watchdog.js';
import { PLAIN_POP, poppedIn, type Popped, type PopHeader } from '../../testing/popped.js';
import { Auditor, pause } from './auditor.js';
import { MortalLives } from './mortal-lives.js';
import { type DeadlyPoint, MortalProcess } from './mortal-process.js';

export interface PopRunOptions {
  /** Folder of the compiled core. */
  readonly compiled: string;
  readonly storePathRootDir: string;
  readonly random: SeededRandom;
  /** How long the run may take, ms. */
  readonly limitMs: number;
  readonly brokerPoints: readonly DeadlyPoint[];
}

const TOPIC = 'popped';
const [SHARING, ORDERED] = ['sharing', 'ordered'];
const QUEUES = 4;
const MEMBERS = 2;
const RETRIES_MAX = 1;
const SEND_PAUSE_MS = 2;
const SEND = {
  producerGroup: 'senders',
  topic: TOPIC,
  defaultTopic: 'TBW102',
  defaultTopicQueueNums: QUEUES,
  sysFlag: 0,
  flag: 0,
  bornTimestamp: 1,
};

/** Two groups pop a topic, one of them in order, and leave many messages unacknowledged, while the broker is killed repeatedly. */
export class PopRun {
  /** A message arrives when a consumer has handled it, or as a dead letter. */
  readonly histories = { shared: new History(), ordered: new History() };
  deadLetterCount = 0;
  private readonly lives: MortalLives;
  private readonly watchdog: Watchdog;
  private readonly remoting = new RemotingClient({ clock: new SystemClock(), logger: silentLogger });
  private readonly complaints: string[] = [];
  /** By queue: the first offset that the ordered group has not handled. */
  private readonly orderedOffsets = new Map<number, number>();
  private address = '';
  private isSending = true;

  constructor(private readonly options: PopRunOptions) {
    const { shared, ordered } = this.histories;
    this.lives = new MortalLives(options.brokerPoints.length);
    const progress = () => ({ sent: shared.sentCount, missing: [shared.missing, ordered.missing], deaths: this.deaths });
    this.watchdog = new Watchdog({ limitMs: options.limitMs, progress });
  }

  get faults(): readonly string[] {
    return [...this.lives.faults, ...this.complaints, ...this.watchdog.faults];
  }

  /** The points at which the broker died. */
  get deaths(): readonly string[] {
    return this.lives.deaths;
  }

  /** Resolves when the broker has died at all points, and both groups have every acknowledged message. */
  async run(): Promise<void> {
    const listenPort = await freeListenPort();
    this.address = `127.0.0.1:${listenPort}`;
    const auditor = new Auditor(this.address);
    const { compiled: folder, storePathRootDir, brokerPoints } = this.options;
    const sizes = { mappedFileSizeCommitLog: 4 * 1024 * 1024, mappedFileSizeConsumeQueue: 20 * 1000 };
    const settings = { ...sizes, listenPort, storePathRootDir, flushConsumerOffsetInterval: 100, timerWheelEnable: false };
    this.lives.begin(brokerPoints, (deadly) => new MortalProcess('broker-child.mjs', { folder, settings, deadly }));
    const members = Array.from({ length: MEMBERS }, () => [() => this.consumeShared(), () => this.consumeOrdered()]).flat();
    try {
      await Promise.all([this.sendAll(), ...[...members, () => this.readDeadLetters(auditor)].map((step) => this.repeat(step))]);
    } finally {
      this.watchdog.stop();
      await this.lives.end();
      await Promise.all([auditor.close(), this.remoting.close(0)]);
    }
  }

  private async repeat(step: () => Promise<void>): Promise<void> {
    const { shared, ordered } = this.histories;
    while (this.faults.length === 0 && (this.isSending || shared.missing + ordered.missing > 0)) await step();
  }

  /** @returns undefined while the broker is down */
  private call<C extends Command>(command: C, header: HeaderOf<C['request']>, body?: Buffer): Promise<Answer<C> | undefined> {
    return this.remoting.invoke(this.address, command, header, { timeoutMs: 5000, ...(body && { body }) }).catch(() => undefined);
  }

  private async sendAll(): Promise<void> {
    const histories = Object.values(this.histories);
    for (let count = 0; this.lives.isMortal && this.faults.length === 0; count += 1) {
      const key = `m-${count}`;
      for (const history of histories) history.sent(key, Buffer.from(key));
      const isStored =
        (await this.call(SendMessageV2, { ...SEND, queueId: count % QUEUES }, Buffer.from(key)))?.code === ResponseCode.SUCCESS;
      for (const history of histories) history.settled(key, isStored ? 'acknowledged' : 'unknown');
      await pause(isStored ? SEND_PAUSE_MS : undefined);
    }
    this.isSending = false;
  }

  private async pop(header: Pick<PopHeader, 'consumerGroup' | 'maxReconsumeTimes' | 'order'>): Promise<Popped[]> {
    const answer = await this.call(PopMessage, { ...PLAIN_POP, ...header, topic: TOPIC, invisibleTime: 100, pollTime: 200 });
    if (answer?.code !== ResponseCode.SUCCESS) await pause();
    return poppedIn(answer, header.consumerGroup);
  }

  private async consumeShared(): Promise<void> {
    const batch = await this.pop({ consumerGroup: SHARING, maxReconsumeTimes: RETRIES_MAX });
    const handled = batch.filter(() => this.options.random.below(3) === 0);
    for (const { message } of handled) this.histories.shared.arrived(message.body.toString(), message.body);
    await Promise.all(handled.map(({ receipt }) => this.call(AckMessage, receipt)));
  }

  private async consumeOrdered(): Promise<void> {
    const acks: Promise<unknown>[] = [];
    for (const { message, receipt } of await this.pop({ consumerGroup: ORDERED, order: true, maxReconsumeTimes: 1_000_000 })) {
      const { queueId, queueOffset, body } = message;
      const expected = this.orderedOffsets.get(queueId) ?? 0;
      if (queueOffset > expected) this.complaints.push(`${body.toString()} came before offset ${expected} of queue ${queueId}`);
      if (this.options.random.below(100) === 0) break;
      this.orderedOffsets.set(queueId, Math.max(expected, queueOffset + 1));
      this.histories.ordered.arrived(body.toString(), body);
      acks.push(this.call(AckMessage, receipt));
    }
    await Promise.all(acks);
  }

  private async readDeadLetters(auditor: Auditor): Promise<void> {
    await auditor.read({ topic: dlqTopic(SHARING), queueId: 0 }, this.deadLetterCount, ({ body, queueOffset, reconsumeTimes }) => {
      this.deadLetterCount = queueOffset + 1;
      this.histories.shared.arrived(body.toString(), body);
      if (reconsumeTimes <= RETRIES_MAX) this.complaints.push(`${body.toString()} is dead after ${reconsumeTimes} failures`);
    });
    await pause();
  }
}
