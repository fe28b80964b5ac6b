// A broker with a gateway, a worker that pops, and the chores of its operator.
import { Broker, checkBackup, restoreBackup, takeBackup } from 'rocketmq-core/broker';
import type { ClientInstance } from 'rocketmq-core/client';
import { Gateway } from 'rocketmq-grpc';

export async function serve(): Promise<string | undefined> {
  const broker = new Broker({ config: { listenPort: 0 } });
  await broker.start();
  const gateway = await Gateway.open({ broker, config: { grpcServerPort: 0 } });
  return gateway?.endpoint;
}

export async function work(client: ClientInstance): Promise<void> {
  const consumer = client.simpleConsumer({ group: 'workers', subscriptions: new Map([['jobs', '*']]), invisibleTimeMs: 30_000 });
  await consumer.start();
  for (const message of await consumer.receive({ maxMessages: 8, timeoutMs: 1000 })) {
    await consumer.changeInvisibleTime(message, 60_000);
    await consumer.ack(message);
  }
}

export async function operate(client: ClientInstance): Promise<number> {
  const admin = client.admin();
  await client.deadLetters().dismiss('workers', { key: 'obsolete' });
  await admin.metadata.import(await admin.metadata.export({ only: ['topics', 'groups'] }), { dryRun: true });
  await takeBackup({ source: admin.backups.source('127.0.0.1:10911'), folder: 'backup' });
  await restoreBackup({ folder: 'backup', storePathRootDir: 'store' });
  return (await checkBackup({ folder: 'backup' })).records;
}
