import { ClientInstance } from '../../src/client/index.js';
import type { ByteStream, Network } from '../../src/remoting/index.js';
import { CLIENT, NAME_SERVERS, processOn } from './named-brokers.js';

export async function startClient(streams: ByteStream[] = [], host: string = CLIENT): Promise<ClientInstance> {
  const options = { namesrvAddr: NAME_SERVERS.join(';'), clientIP: host, pollNameServerIntervalMs: 1000 };
  const runtime = processOn(host);
  const dial: Network['dial'] = (...args) => runtime.network.dial(...args).then((stream) => (streams.push(stream), stream));
  const instance = new ClientInstance({ ...runtime, network: { ...runtime.network, dial }, ...options });
  await instance.start();
  return instance;
}

export async function send(prefix: string, length: number, host?: string): Promise<string[]> {
  const sender = await startClient([], host);
  await sender.admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 }, 'all');
  const producer = sender.producer({ group: 'P' });
  await producer.start();
  const bodies = Array.from({ length }, (_, at) => `${prefix} ${at}`);
  for (const body of bodies) await producer.send({ topic: 'T', body });
  await sender.shutdown(1000);
  return bodies;
}

export async function consume(received: string[]): Promise<ClientInstance> {
  const instance = await startClient();
  const onMessage = ({ body }: { body: Buffer }) => void received.push(body.toString());
  await instance.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), onMessage }).start();
  return instance;
}
