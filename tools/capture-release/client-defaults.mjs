const isDefault = ([name]) => !/ADDR|VERSION|TIMESTAMP/.test(name);

/** `client`: the module `rocketmq-core/client`. @returns the defaults that consumers report of themselves; producers report none */
export function consumerDefaults({ ClientInstance }) {
  const instance = new ClientInstance({ namesrvAddr: '127.0.0.1:1' });
  const subscriptions = new Map([['topic', '*']]);
  const consumers = {
    push: instance.pushConsumer({ group: 'group', subscriptions, onMessage: () => undefined }),
    litePull: instance.litePullConsumer({ group: 'group-of-pulls' }),
  };
  const reported = Object.entries(consumers).map(([name, consumer]) => [name, [...consumer.runningInfo().properties].filter(isDefault)]);
  return Object.fromEntries(reported.map(([name, properties]) => [name, Object.fromEntries(properties)]));
}

/** Takes the resolvers of `client/config`. @returns the defaults of a client and a producer, without those that depend on the machine */
export function producerDefaults({ resolveClientOptions }, { resolveProducerOptions }) {
  const client = Object.entries(resolveClientOptions({ namesrvAddr: '127.0.0.1:1' }));
  const producer = resolveProducerOptions({ group: 'group' });
  return {
    ...Object.fromEntries(client.filter(([, value]) => typeof value === 'number' || typeof value === 'boolean')),
    ...producer,
    retryResponseCodes: [...producer.retryResponseCodes],
  };
}

/**
 * Takes the exports of the Nest package and of its testing entry, and NestFactory.
 * @returns the time that a shutdown grants, and what the consumer of a listener without options reports to the broker
 */
export async function moduleDefaults({ NestFactory, RocketMQConnection, RocketMQListenerRegistry, RocketMQModule, RocketMQTesting }) {
  const testing = await RocketMQTesting.start({ topics: ['topic'] });
  const root = RocketMQModule.forRoot({ namesrvAddr: testing.namesrvAddr });
  const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  try {
    await app.get(RocketMQListenerRegistry).register({ id: 'listener', topic: 'topic', group: 'group', handler: () => undefined });
    const connection = app.get(RocketMQConnection);
    const client = connection.unwrap();
    const { properties } = await client.admin().clients.runningInfo({ group: 'group', clientId: client.clientId });
    return { drainTimeoutMs: connection.drainTimeoutMs, listener: Object.fromEntries([...properties].filter(isDefault)) };
  } finally {
    await app.close();
    await testing.stop();
  }
}
