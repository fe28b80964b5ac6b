/** `client`: the module `rocketmq-core/client`. @returns the defaults that consumers report of themselves; producers report none */
export function consumerDefaults({ ClientInstance }) {
  const instance = new ClientInstance({ namesrvAddr: '127.0.0.1:1' });
  const subscriptions = new Map([['topic', '*']]);
  const consumers = {
    push: instance.pushConsumer({ group: 'group', subscriptions, onMessage: () => undefined }),
    litePull: instance.litePullConsumer({ group: 'group-of-pulls' }),
  };
  const isDefault = ([name]) => !/ADDR|VERSION|TIMESTAMP/.test(name);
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
