import { Bed } from './kit/bed.js';
import { bodiesOf, subscribing } from './kit/raw-client.js';

describe('the namespace of a gRPC client', () => {
  let bed: Bed;
  beforeAll(async () => {
    bed = await Bed.start();
  });
  afterAll(() => bed.stop());

  const inNamespace = (namespace: string, endpoint?: string) => bed.client(endpoint, { 'x-mq-namespace': namespace });

  it('is refused in a header or a resource, with both remedies', async () => {
    const staging = inNamespace('staging');
    const calls = [
      await bed.client().call('QueryRoute', { topic: { name: 'orders', resourceNamespace: 'staging' } }),
      await staging.send('orders'),
      await staging.receive('billing', 'orders'),
      await staging.telemetry(subscribing('billing', 'staging%orders')),
    ];
    const message = expect.stringMatching(/as in staging%(orders|billing), or set grpcNamespace=staging/) as string;
    expect(calls.map(({ first }) => first.status)).toEqual(calls.map(() => ({ code: 'BAD_REQUEST', message })));
  });

  it('works with names that begin with it', async () => {
    const [staging, production] = [inNamespace('staging'), inNamespace('production')];
    await production.send('production%parcels', 'real');
    await staging.send('staging%parcels', 'trial');
    expect(bodiesOf(await staging.take(1, 'staging%tracking', 'staging%parcels'))).toEqual(['trial']);
    expect((await staging.receive('staging%tracking', 'production%parcels')).code).toBe('BAD_REQUEST');
  });

  it('keeps its backlog under the plain names if the settings name it, and shares it with no other namespace', async () => {
    await bed.client().send('invoices', 'earlier');
    const { endpoint } = await bed.addGateway(bed.broker, { grpcNamespace: 'production' });
    expect((await inNamespace('staging', endpoint).receive('billing', 'invoices')).first.status?.message).toContain(
      'would share invoices with the namespace production',
    );
    expect(bodiesOf(await inNamespace('production', endpoint).take(1, 'billing', 'invoices'))).toEqual(['earlier']);
  });
});
