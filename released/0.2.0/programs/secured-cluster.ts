// Clients with keys, TLS, a namespace and traces; users and policies; and an inspection of the cluster.
import { Module } from '@nestjs/common';
import { longAsTextCodec, RocketMQModule, springCodec } from 'nest-rocketmq';
import { Broker } from 'rocketmq-core/broker';
import { ClientInstance, type Credentials, isNoPermission, type PolicySettings, type TlsOptions } from 'rocketmq-core/client';
import { readPlainAclFiles } from 'rocketmq-server/plain-acl';

const keys: Credentials = { accessKey: 'shop', secretKey: 'secret', securityToken: 'token' };
const tls: TlsOptions = { ca: 'ca.pem', cert: 'app.pem', key: 'app.key', servername: 'mq.example' };
const client = new ClientInstance({ namesrvAddr: 'mq.example:9876', credentials: () => keys, tls, namespace: 'dev', enableMsgTrace: true });

@Module({
  imports: [RocketMQModule.forRoot({ namesrvAddr: 'mq.example:9876', client: { credentials: keys, tls: true, namespace: 'dev' } })],
})
export class App {}

export const codecs = [springCodec, longAsTextCodec];

export const broker = new Broker({
  config: { authenticationEnabled: true, authorizationEnabled: true, 'tls.server.mode': 'enforcing' },
  newUsers: () => Promise.resolve(readPlainAclFiles('/opt/rocketmq', { log: () => undefined })),
});

export async function admit(address: string): Promise<boolean> {
  const { users, acls } = client.admin();
  const policy: PolicySettings = { resource: 'Topic:order*', actions: ['Pub', 'Sub'], decision: 'Allow', sourceIps: ['10.0.0.0/8'] };
  try {
    await users.create({ username: 'shop', password: 'secret', userType: 'Normal' });
    await users.update({ username: 'shop', userStatus: 'disable' });
    await acls.put('shop', [policy]);
    return (await users.list(address)).length > 0 && (await acls.get('shop', address)) !== undefined;
  } catch (error) {
    if (isNoPermission(error)) return false;
    throw error;
  }
}

export async function inspect(messageId: string): Promise<void> {
  const { cluster, catalog, members, messages, offsets, delayed, transactions, traces } = client.admin();
  for (const { address, role } of await cluster.brokers()) console.log(role, (await cluster.figures(address)).putPerSecond);
  const { items, failures } = await catalog.lags();
  console.log(items[0]?.lag, failures[0]?.brokerName, (await members.ofGroup('billing')).conflicts);
  const { cursor } = await messages.browse('orders', { tag: 'A', limit: 10 });
  console.log(cursor, await messages.byKey('orders', 'order-7'), await offsets.previewReset('billing', 'orders', { to: 0 }));
  console.log((await delayed.list()).items[0]?.dueAt, (await transactions.open()).items[0]?.checks);
  for (const { type, group, timestamp } of await traces.ofMessage(messageId)) console.log(type, group, timestamp);
}
