import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { eventually } from 'rocketmq-core/internal/testing';
import { TestAuthority } from '../../rocketmq-core/testing/certificates.js';
import { Gateway } from '../src/index.js';
import { Bed } from './kit/bed.js';
import { encoded, framed, message, type RawClient, receiving } from './kit/raw-client.js';

const MIB = 2 ** 20;
const unverified = { rejectUnauthorized: false };

describe('the gRPC port', () => {
  let bed: Bed;
  let client: RawClient;

  beforeAll(async () => {
    bed = await Bed.start({ broker: { connectionInputSizeMax: 4 * MIB, connectionOutputSizeMax: 2 * MIB } });
    client = bed.client();
  });
  afterAll(() => bed.stop());

  const logged = (text: string) => bed.logged.filter((line) => line.includes(text));
  const port = () => Number(bed.gateway.endpoint.split(':')[1]);

  it('is only a warning when the default is taken, and an error when a named one is', async () => {
    // When another program has the port, it is taken too.
    const holder = createServer().listen(8081, '127.0.0.1');
    await once(holder, 'listening').catch(() => undefined);
    expect(await Gateway.open({ broker: bed.broker }).finally(() => holder.close())).toBeUndefined();
    expect(logged('default gRPC port is in use')).toHaveLength(1);
    await expect(bed.addGateway(bed.broker, { grpcServerPort: port() })).rejects.toMatchObject({ reason: 'io' });
  });

  it('stays closed on a public address unless it is named, and for -1', async () => {
    const host = bed.broker.gatewayHost;
    expect(
      await Gateway.open({ broker: { gatewayHost: { ...host, config: { ...host.config, bindAddress: '0.0.0.0' } } } }),
    ).toBeUndefined();
    expect(await Gateway.open({ broker: bed.broker, config: { grpcServerPort: -1 } })).toBeUndefined();
  });

  it('uses the certificate of the broker, and refuses plain text when TLS is enforced', async () => {
    const authority = new TestAuthority();
    const { cert, key } = authority.issue('IP:127.0.0.1');
    const tls = { 'tls.server.certPath': cert, 'tls.server.keyPath': key, 'tls.server.mode': 'enforcing' } as const;
    const { gateway, broker } = await bed.addBroker('tls', { broker: { ...tls, namesrvAddr: '' } });
    const trusting = { ca: authority.read(authority.cert) };
    expect((await bed.client(`https://${gateway.endpoint}`, {}, trusting).send('secure')).code).toBe('OK');
    await bed.client(gateway.endpoint).closed;
    expect(logged('is not using TLS')).toHaveLength(1);
    await bed.client(`https://${broker.address}`, {}, trusting).closed;
    expect(logged('the client is using gRPC')).toHaveLength(1);
    authority.remove();
  });

  it.each(['http', 'https'])('is named in the log when a client knocks at a remoting port by %s', async (scheme) => {
    bed.logged.length = 0;
    for (const { address } of [bed.namesrv, bed.broker]) await bed.client(`${scheme}://${address}`, {}, unverified).closed;
    expect(logged('connect it to the grpcServerPort')).toHaveLength(2);
  });

  it.each([
    ['a size beyond the limit of a send', 'SendMessage', framed(Buffer.alloc(0), 5 * MIB), 'MESSAGE_BODY_TOO_LARGE'],
    ['a size beyond the limit of other calls', 'AckMessage', framed(Buffer.alloc(0), MIB + 1), 'PAYLOAD_TOO_LARGE'],
    ['half a message', 'Heartbeat', framed(Buffer.alloc(1), 2), 'BAD_REQUEST'],
    ['bytes that are not protobuf', 'Telemetry', framed(Buffer.from([10, 99])), 'BAD_REQUEST'],
    ['1,025 messages', 'SendMessage', framed(Buffer.alloc(2050, '0a00', 'hex')), 'BAD_REQUEST'],
    ['100,000 fields', 'Heartbeat', framed(Buffer.alloc(200_000, '0a00', 'hex')), 'BAD_REQUEST'],
  ])('refuses %s', async (_, method, bytes, code) => {
    expect((await client.call(method, bytes)).code).toBe(code);
  });

  it('refuses too many and too large headers', async () => {
    for (const headers of [Object.fromEntries(Array.from({ length: 70 }, (_, at) => [`x-${at}`, '1'])), { 'x-large': 'x'.repeat(17_000) }])
      expect((await client.call('Heartbeat', {}, headers)).code).toBe('reset 11');
  });

  it('reads a request that comes byte by byte', async () => {
    const call = client.open('Heartbeat');
    for (const byte of encoded('Heartbeat', { group: { name: 'g' } }))
      await new Promise((sent) => call.stream.write(Buffer.of(byte), sent));
    expect((await call.ended).code).toBe('OK');
  });

  it('lets large sends wait for memory, while small calls pass them', async () => {
    const stalled = client.open('SendMessage').write(framed(Buffer.alloc(0), 4 * MIB));
    await client.call('Heartbeat', {});
    const large = [1, 2].map(() => client.begin('SendMessage', { messages: [message('large', Buffer.alloc(1.5 * MIB))] }));
    expect((await client.send('small')).code).toBe('OK');
    expect(await bed.admin.topics.route('large')).toBeUndefined();
    stalled.stream.close(8);
    for (const call of large) expect((await call.ended).code).toBe('OK');
  });

  it('gives a client that does not read no more messages, and takes back its unread ones at the deadline', async () => {
    for (let sent = 0; sent < 2; sent++) await client.send('unread', Buffer.alloc(1.5 * MIB));
    const slow = bed.client();
    const unread = slow.begin('ReceiveMessage', receiving('g', 'unread'), { 'grpc-timeout': '5S' });
    await once(unread.stream.pause(), 'response');
    expect((await slow.receive('g', 'unread')).code).toBe('TOO_MANY_REQUESTS');
    await bed.pass(6000, client);
    expect((await client.take(2, 'g', 'unread')).map(({ systemProperties }) => systemProperties.deliveryAttempt)).toEqual([1, 1]);
  });

  it('has a limit for clients', async () => {
    const { endpoint } = await bed.addGateway(bed.broker, { grpcClientsMax: 1 });
    const [first, second] = [bed.client(endpoint), bed.client(endpoint)];
    expect([(await first.call('Heartbeat', {})).code, (await second.call('Heartbeat', {})).code]).toEqual(['OK', 'TOO_MANY_REQUESTS']);
    await first.call('NotifyClientTermination', {});
    await eventually(async () => (await second.call('Heartbeat', {})).code === 'OK');
  });

  it('closes a connection that answers no PING, and one without calls', async () => {
    const frozen = connect(port(), '127.0.0.1').on('error', () => undefined);
    frozen.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0');
    await once(frozen, 'data');
    const idle = bed.client();
    await idle.call('Heartbeat', {});
    await bed.pass(60_000, client);
    expect([frozen.destroyed, idle.session.destroyed]).toEqual([true, false]);
    await bed.pass(70_000, client);
    expect([idle.session.destroyed, client.session.destroyed]).toEqual([true, false]);
  });
});
