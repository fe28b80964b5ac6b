import { messageOf } from '../../src/base/index.js';
import { type ClientInstance, isSendFailed, type SendResult, type TransactionProducer } from '../../src/client/index.js';
import { pick } from '../simulation/faults.js';
import type { Sent } from './entry.js';
import { idOf } from './listener.js';
import { type Tag, TOPIC } from './plan.js';
import { clientOf, runtimeOf, type World } from './servers.js';

const HOST = '10.0.3.1';
export const keys = Array.from({ length: 12 }, (_, at) => `key-${at}`);
const tagShares: readonly Tag[] = ['paid', 'paid', 'paid', 'refunded', 'refunded', 'shipped', 'ignored'];
const wayShares: readonly Sent['way'][] = ['plain', 'plain', 'plain', 'plain', 'batched', 'transactional'];

type Chosen = Partial<Pick<Sent, 'key' | 'tag' | 'nature' | 'follows'>>;

const messageFor = ({ tag, id }: Sent) => ({ topic: TOPIC, tags: tag, body: String(id) });

/** The producer and the operator. It finds new queues sooner than the consumers do. */
export class Shop {
  readonly client: ClientInstance;
  /** Suspends the steady load. */
  isQuiet = false;
  firstSentMs = Infinity;
  private producer!: TransactionProducer;
  private readonly committed = new Map<number, Sent>();
  private count = 0;

  constructor(
    private readonly world: World,
    private readonly expect: (sent: Sent) => void,
  ) {
    this.client = clientOf(runtimeOf(world, HOST), HOST, { pollNameServerIntervalMs: 3000 });
  }

  get lastId(): number {
    return this.count;
  }

  async start(): Promise<void> {
    await this.client.start();
    this.producer = this.client.transactionProducer({
      group: 'shop',
      listeners: {
        default: {
          executeLocalTransaction: (_, sent: Sent) => {
            this.committed.set(sent.id, sent);
            return 'commit';
          },
          checkLocalTransaction: ({ body }) => {
            const sent = this.committed.get(idOf(body));
            if (sent === undefined) return 'rollback';
            sent.isChecked = true;
            return 'commit';
          },
        },
      },
    });
    await this.producer.start();
  }

  /** Sends one or two steps of an order, each in any way. The second begins as soon as the first has resolved. */
  async sendSteps(): Promise<void> {
    const { random } = this.world.network;
    const key = pick(random, keys);
    for (let left = 1 + random.below(2); left > 0 && !this.isQuiet; left -= 1) await this.send({ key }, pick(random, wayShares));
  }

  /** Never rejects. A message whose send has failed may arrive, but need not. */
  async send(chosen: Chosen = {}, way: Sent['way'] = 'plain'): Promise<void> {
    const { note } = this.world;
    const first = this.create(chosen, way);
    const all: [Sent, ...Sent[]] =
      way === 'batched' ? [first, this.create({ ...chosen, key: first.key, follows: first.id }, way)] : [first];
    try {
      const results = await this.transmit(all);
      for (const [at, sent] of all.entries()) {
        const result = results[at];
        if (result?.status !== 'SEND_OK') continue;
        sent.receipt = { queue: `${result.queue.brokerName}:${result.queue.queueId}`, messageId: result.messageId };
        sent.awaitedBeforeId = this.count + 1;
      }
      note(`sent ${JSON.stringify(all)}`);
    } catch (error) {
      note(`failed to send ${JSON.stringify(all)}: ${messageOf(error)}`);
    }
  }

  private create(chosen: Chosen, way: Sent['way']): Sent {
    const { random, scheduler } = this.world.network;
    const nature = random.below(40) === 0 ? 'flaky' : 'good';
    const drawn = { key: pick(random, keys), tag: pick(random, tagShares), nature } as const;
    const sent = { id: (this.count += 1), ...drawn, ...chosen, way, sentMs: scheduler.nowMs };
    this.firstSentMs = Math.min(this.firstSentMs, sent.sentMs);
    this.expect(sent);
    return sent;
  }

  private async transmit(all: readonly [Sent, ...Sent[]]): Promise<(SendResult | undefined)[]> {
    const [first] = all;
    const options = { shardingKey: first.key };
    if (first.way === 'plain') return [await this.producer.send(messageFor(first), options)];
    if (first.way === 'transactional') return [await this.producer.sendInTransaction(messageFor(first), first, options)];
    const items = await this.producer.sendBatch(all.map(messageFor), options).catch((error: unknown) => {
      if (isSendFailed(error) && error.results !== undefined) return error.results;
      throw error;
    });
    return items.map((item) => (item.sent ? item.result : undefined));
  }
}
