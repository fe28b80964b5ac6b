import { type LoadBalancing, RocketMQConnection, type RocketMQConnectionOptions } from 'nest-rocketmq';
import { setTimeout as sleep } from 'node:timers/promises';

export const CALLS_AT_ONCE = 10;
/** Stands for a remote call. It needs no CPU, so consumers in one process scale like consumers on separate machines. */
export const CALL_MS = 50;

type Client = ReturnType<RocketMQConnection['unwrap']>;

/** The slow consumers of a topic, in a group of the same name. Each has a separate client, so the broker treats them as separate processes. */
export class ConsumerGroup {
  private readonly connections: RocketMQConnection[] = [];
  private readonly consumers: ReturnType<Client['pushConsumer']>[] = [];

  constructor(
    private readonly options: RocketMQConnectionOptions,
    private readonly topic: string,
    private readonly loadBalancing: LoadBalancing,
  ) {}

  /** The consumer waits for `resume`, so that a measurement does not include the rebalance. */
  async addPaused(onHandled: (number: number) => void): Promise<void> {
    // A group hands out its queues in the order of the client ids. These names make that the order of joining.
    const instanceName = `consumer-${String(this.connections.length).padStart(2, '0')}`;
    const connection = new RocketMQConnection(instanceName, { ...this.options, client: { ...this.options.client, instanceName } });
    this.connections.push(connection);
    const consumer = (await connection.start()).pushConsumer({
      group: this.topic,
      subscriptions: new Map([[this.topic, '*']]),
      loadBalancing: this.loadBalancing,
      concurrency: CALLS_AT_ONCE,
      onMessage: async ({ body }) => {
        await sleep(CALL_MS);
        onHandled(Number(body.toString()));
      },
    });
    await consumer.start();
    consumer.pause();
    this.consumers.push(consumer);
  }

  /** Whether each queue has reached its final owner. One of the two numbers, queues and consumers, must divide the other. */
  isBalanced(queues: number): boolean {
    if (this.loadBalancing === 'message') return true;
    const shares = this.consumers.map((consumer) => consumer.figures().filter(({ queue }) => queue.topic === this.topic));
    const ownerOf = (queueId: number) => Math.floor(queueId / Math.ceil(queues / shares.length));
    return (
      shares.flat().length === queues && shares.every((share, member) => share.every(({ queue }) => ownerOf(queue.queueId) === member))
    );
  }

  resume(): void {
    for (const consumer of this.consumers) consumer.resume();
  }

  /** Waits for the running calls and commits the offsets. */
  async stop(): Promise<void> {
    await Promise.all(this.connections.map((connection) => connection.close()));
  }
}
