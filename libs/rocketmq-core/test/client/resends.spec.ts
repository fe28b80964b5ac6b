import type { PushConsumerOptions, RedriveOptions, SendOptions } from '../../src/client/index.js';
import { type Service, SimulatedCluster } from './simulated-cluster.js';

const DAY_MS = 24 * 60 * 60_000;
const steps = ['created', 'paid', 'packed', 'shipped'];

describe('a redrive on two brokers', () => {
  let cluster: SimulatedCluster;
  let service: Service;
  let warnings: string[];
  let handled: { body: string; queue: string }[];
  let isFixed: boolean;

  beforeEach(async () => {
    cluster = await SimulatedCluster.start(2);
    await cluster.addBroker(2);
    [warnings, handled, isFixed] = [[], [], false];
    service = cluster.service({ log: (level, text) => void (level === 'warn' && warnings.push(text)) });
  });
  afterEach(() => cluster.stop());

  /** Sends each step when the one before it has become a dead letter. */
  async function reject(optionsOf: (at: number) => SendOptions, more: Partial<PushConsumerOptions> = { orderly: true }): Promise<void> {
    const { scheduler } = cluster;
    const onMessage: PushConsumerOptions['onMessage'] = ({ body, queue }) => {
      if (!isFixed) return { deadLetter: true, reason: 'unknown currency' };
      return void handled.push({ body: body.toString(), queue: `${queue.brokerName}:${queue.queueId}` });
    };
    await scheduler.until(service.consume({ ...more, onMessage }));
    const producer = service.client.producer({ group: 'shop' });
    await scheduler.until(producer.start());
    for (const [at, body] of steps.entries()) {
      await scheduler.until(producer.send({ topic: 'orders', body, keys: [body] }, optionsOf(at)));
      await scheduler.advance(3000);
    }
    isFixed = true;
  }

  async function redrive(options: RedriveOptions) {
    const result = await cluster.scheduler.until(service.client.deadLetters().redrive('billing', options));
    await cluster.scheduler.advance(5000);
    return result;
  }

  const onBrokerB: SendOptions = { selector: (queues) => queues[3]! };

  it('finds the letters of an ordered queue on its own broker, and returns those without a key to that queue', async () => {
    await reject(() => onBrokerB);
    expect(await redrive({ to: 'topic', brokerNames: ['broker-b'] })).toMatchObject({ redriven: 4 });
    expect(handled).toEqual(steps.map((body) => ({ body, queue: 'broker-b:1' })));
    expect(warnings).toEqual([]);
  });

  it('keeps the order of a key that has letters on both, also over several runs', async () => {
    await reject((at) => ({ shardingKey: 'order-1', selector: (queues) => queues[at % 2 === 0 ? 3 : 0]! }));
    expect(await redrive({ to: 'topic', limit: 3 })).toMatchObject({ redriven: 3, ended: 'limit' });
    expect(await redrive({ to: 'topic' })).toEqual({ seen: 1, redriven: 1, left: 0, unroutable: 0, ended: 'all' });
    expect([handled.map(({ body }) => body), warnings]).toEqual([steps, []]);
  });

  it('warns when it skips pending letters although no start was given', async () => {
    await reject(() => ({}), {});
    await redrive({ key: 'paid' });
    expect([await redrive({ from: 'progress' }), warnings]).toMatchObject([{ redriven: 0 }, []]);
    expect([await redrive({}), warnings]).toMatchObject([{ redriven: 0 }, [expect.stringContaining("Set from: 'pending'")]]);
  });

  function age(byMs: number): void {
    const now = service.clock.now.bind(service.clock);
    service.clock.now = () => now() + byMs;
  }

  it('resends letters that are more than a day old to their topic only with allowAged', async () => {
    await reject(() => ({ shardingKey: 'order-1' }));
    age(DAY_MS);
    expect(await redrive({ to: 'topic', dryRun: true })).toMatchObject({ redriven: 4, aged: 4, ended: 'all' });
    expect(await redrive({ to: 'topic' })).toMatchObject({ redriven: 0, ended: 'failed', error: { field: 'allowAged' } });
    expect(handled).toEqual([]);
    expect(await redrive({ to: 'topic', allowAged: true })).toMatchObject({ redriven: 4, aged: 4, ended: 'all' });
    expect([handled.map(({ body }) => body), warnings]).toEqual([steps, []]);
  });

  it('needs no option for a letter that is less than a day old, or that goes to its group', async () => {
    await reject(() => ({}), {});
    age(DAY_MS - 60_000);
    expect(await redrive({ to: 'topic', limit: 1 })).toEqual({ seen: 1, redriven: 1, left: 0, unroutable: 0, ended: 'limit' });
    age(DAY_MS);
    expect(await redrive({ to: 'group' })).toEqual({ seen: 3, redriven: 3, left: 0, unroutable: 0, ended: 'all' });
  });
});
