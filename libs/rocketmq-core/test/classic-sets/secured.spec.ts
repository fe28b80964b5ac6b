import { ResponseCode } from '../../src/protocol/index.js';
import { TestAuthority } from '../../testing/certificates.js';
import { inner, securedSettings } from '../access/secured-settings.js';
import { ClassicSet, settled } from './classic-set.js';

const shop = { accessKey: 'shop', secretKey: 'secret-of-shop' };

describe('a set with authentication that accepts only TLS', () => {
  let authority: TestAuthority;
  let set: ClassicSet;

  beforeAll(async () => {
    authority = new TestAuthority();
    const secured = securedSettings(authority);
    set = await ClassicSet.start({ ...secured, haTlsEnable: true }, secured);
  });
  afterAll(async () => {
    await set.close();
    authority.remove();
  });

  it('copies messages, users and policies, and their removal', async () => {
    const master = await set.add('SYNC_MASTER');
    const slave = await set.addSlave(master);
    const tls = { ca: authority.cert };
    const client = await set.client({ credentials: inner, tls });
    const producer = client.producer({ group: 'P' });
    await producer.start();
    await producer.send({ topic: 'orders', body: 'first' });
    expect(slave.replication?.maxOffset).toBeGreaterThan(0);

    const { users, acls } = client.admin();
    const atMaster = { address: master.broker.address };
    await users.create({ username: shop.accessKey, password: shop.secretKey }, atMaster);
    await acls.put('shop', [{ resource: 'Topic:orders', actions: ['Get'], decision: 'Allow' }], atMaster);
    const { topics } = (await set.client({ credentials: shop, tls })).admin();
    const read = (topic: string) => topics.config(topic, slave.broker.address);
    const refusal = { responseCode: ResponseCode.NO_PERMISSION };
    await settled(() => read('orders'));
    await expect(read('TBW102')).rejects.toMatchObject(refusal);
    await users.delete('shop', atMaster);
    await settled(() => expect(read('orders')).rejects.toMatchObject(refusal));
    expect([...master.logs, ...slave.logs].join()).not.toContain('secret-of');
  });
});
