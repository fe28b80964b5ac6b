// An application for a hosted cluster: typed topics, the plan of what it needs, and a rehearsal of its listener.
import { Injectable, type INestApplicationContext } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { clusterPlan, defineTopics, Idempotent, payloadOf, RocketMQListener, RocketMQTemplate, type ClusterPlan } from 'nest-rocketmq';
import { rehearse, RocketMQTestingModule, type RehearsalOptions, type RehearsalReport, type RehearsalTools } from 'nest-rocketmq/testing';

interface Order {
  readonly id: string;
  readonly total: number;
}

const topics = defineTopics({
  placed: { topic: 'orders', payload: payloadOf<Order>() },
  reminder: { topic: 'reminders', type: 'delay', payload: payloadOf<Order>() },
  urgent: { topic: 'urgent', type: 'priority', payload: payloadOf<Order>() },
});

@Injectable()
class Billing {
  balance = 0;

  constructor(private readonly template: RocketMQTemplate) {}

  @Idempotent()
  @RocketMQListener({ topic: 'orders', group: 'billing' })
  async charge(order: Order): Promise<void> {
    this.balance += order.total;
    await this.template.send(topics.reminder, order, { delayMs: 60_000 });
    await this.template.send(topics.urgent, order, { priority: 3 });
  }
}

export function describeNeeds(app: INestApplicationContext): string[] {
  const plan: ClusterPlan = clusterPlan(app, { connection: 'default', cluster: 'DefaultCluster' });
  return [
    plan.toTable(),
    plan.toImportFile('shop'),
    ...plan.topics.map(({ topic, type = 'NORMAL', queues }) => `${topic}: ${type}, ${queues} queues`),
    ...plan.groups.map(({ group, orderly }) => `${group}: ${orderly ? 'orderly' : 'concurrent'}`),
    ...plan.permissions.map(({ resource, actions }) => `${resource}: ${actions.join(', ')}`),
  ];
}

async function place(app: TestingModule, { settle }: RehearsalTools): Promise<void> {
  await app.get(RocketMQTemplate).send(topics.placed, { id: 'o1', total: 100 }, { messageId: '0A000001000000000000000000000001' });
  await settle();
}

export async function rehearseBilling(): Promise<string[]> {
  const options: RehearsalOptions<TestingModule> = {
    broker: { hosted: true, topics: ['orders'] },
    app: async (testing) => {
      const imports = [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })];
      return (await Test.createTestingModule({ imports, providers: [Billing] }).compile()).init();
    },
    act: place,
    observe: async (app, { testing }) => [app.get(Billing).balance, (await testing.published(topics.urgent)).length],
    runsMax: 20,
    seed: 1,
    timeoutMs: 10_000,
    skip: ({ listener, fault }) => listener === 'Billing.charge' && fault === 'overtaken',
  };
  const report: RehearsalReport = await rehearse(options);
  return [...report.runs, ...report.leftOut.map(({ run, reason }) => `${run}: ${reason}`)];
}
