import { type AddressMap, ClientInstance } from '../../src/client/index.js';
import { resolveAddressMap } from '../../src/client/config/address-map.js';
import { Cluster } from './cluster.js';

describe('a broker that advertises an address at which it does not listen', () => {
  const message = { topic: 'orders', body: 'order' };
  let cluster: Cluster;
  let advertised: string;
  let actual: string;

  beforeAll(async () => {
    cluster = await Cluster.start(['broker-a'], { bindAddress: '127.0.0.1', brokerIP1: '127.0.0.9' });
    advertised = cluster.broker().address;
    actual = advertised.replace('127.0.0.9', '127.0.0.1');
  });
  afterAll(() => cluster.stop());

  async function producerWith(addressMap?: AddressMap) {
    const producer = (await cluster.client({ addressMap })).producer({ group: 'shop' });
    await producer.start();
    return producer;
  }

  it('is named in the error of a send, with both remedies', async () => {
    await expect((await producerWith()).send(message)).rejects.toThrow(
      /broker-a advertises the address 127\.0\.0\.9:.*brokerIP1.*addressMap/,
    );
  });

  it.each<[string, () => unknown, RegExp]>([
    ['throws', () => JSON.parse('') as unknown, /addressMap failed for 127\.0\.0\.9:\d+: .*JSON/],
    ['is asynchronous', () => Promise.reject(new Error('no tunnel')), /not a promise/],
    ['returns a port', () => 10_911, /host:port, but the result is of type number/],
    ['leads to a closed port', () => actual.replace('127.0.0.1', '127.0.0.8'), /connect.* to 127\.0\.0\.[89]:/],
  ])('is unreachable while the function %s, and is reached once it works', async (_, wrong, error) => {
    let target = wrong;
    const producer = await producerWith((address) => (address === advertised ? (target() as string) : null));
    await expect(producer.send(message)).rejects.toThrow(error);
    target = () => actual;
    await expect(producer.send(message, { timeoutMs: 30_000 })).resolves.toMatchObject({ status: 'SEND_OK' });
  });

  it('is reached through an object, and its address is not blamed for a later outage', async () => {
    const producer = await producerWith({ [advertised]: actual });
    await expect(producer.send(message)).resolves.toMatchObject({ status: 'SEND_OK' });
    await cluster.stopBroker();
    await expect(producer.send(message)).rejects.toThrow(new RegExp(`addressMap maps ${advertised} to ${actual}\\)(?!.*advertises)`));
  });
});

describe('the option addressMap', () => {
  it.each<unknown>([
    'a:1=b:2',
    new Map(),
    { a: 'b:1' },
    { 'a:1': undefined },
    { 'a:1': 'b:0' },
    { 'a:1': 'tcp://b:1' },
    { 'a:1': 'b:1;c:1' },
  ])('refuses %p', (value) => {
    const create = () => new ClientInstance({ namesrvAddr: '127.0.0.1:1', addressMap: value as AddressMap });
    expect(create).toThrow(expect.objectContaining({ field: 'addressMap' }) as Error);
  });

  it.each([
    ['Broker:1', 'broker:1', 'b:2'],
    ['[fd00::1]:1', 'fd00::1:1', 'b:2'],
    ['broker:1', 'broker:2', undefined],
  ])('with the key %s maps %s to %s', (key, address, target) => {
    expect(resolveAddressMap({ [key]: 'b:2' })?.(address)).toBe(target);
  });
});
