import { once } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http2';
import { Bed, root, secured } from './kit/bed.js';
import { framed, signed } from './kit/raw-client.js';

const CHECK = { ':path': '/grpc.health.v1.Health/Check' };
const WATCH = { ':path': '/grpc.health.v1.Health/Watch' };
const HEARTBEAT = {
  ':path': '/apache.rocketmq.v2.MessagingService/Heartbeat',
  'x-mq-client-id': 'one',
  ...signed(root.accessKey, root.secretKey),
};
const COMPRESSED = Buffer.of(1, 0, 0, 0, 0);
const about = (service: string) => framed(Buffer.concat([Buffer.of(10, service.length), Buffer.from(service)]));
const serving = (...statuses: number[]) => Buffer.concat(statuses.map((status) => framed(Buffer.of(8, status))));

describe('the specification of gRPC, at a gateway with users', () => {
  let bed: Bed;

  beforeAll(async () => {
    bed = await Bed.start({ broker: secured });
  });
  afterAll(() => bed.stop());

  function request(headers: OutgoingHttpHeaders, body?: Buffer) {
    const stream = bed.client().session.request({ ':method': 'POST', 'content-type': 'application/grpc', ...headers });
    const seen = { body: Buffer.alloc(0) };
    for (const event of ['response', 'trailers']) stream.on(event, (fields: object) => Object.assign(seen, fields));
    stream.on('data', (chunk: Buffer) => (seen.body = Buffer.concat([seen.body, chunk]))).end(body);
    return { stream, response: once(stream, 'close').then(() => seen) };
  }

  it.each([
    ['the GET of a page', { ':method': 'GET', 'content-type': undefined }, undefined, { ':status': 415 }],
    ['gRPC-Web', { ...CHECK, 'content-type': 'application/grpc-web' }, about(''), { ':status': 415 }],
    ['a PUT', { ...CHECK, ':method': 'PUT' }, about(''), { ':status': 405 }],
    ['an unknown method', { ':path': '/a/b' }, about(''), { ':status': 200, 'grpc-status': '12' }],
    ['gzip', { ...HEARTBEAT, 'grpc-encoding': 'gzip' }, COMPRESSED, { 'grpc-status': '12', 'grpc-accept-encoding': 'identity' }],
    ['a compression without a name', HEARTBEAT, COMPRESSED, { 'grpc-status': '13' }],
    ['bytes that are not protobuf', HEARTBEAT, framed(Buffer.of(10, 99)), { 'grpc-status': '13' }],
    ['a call without a request', HEARTBEAT, undefined, { 'grpc-status': '13' }],
    ['a check of the server', CHECK, about(''), { 'grpc-status': '0', body: serving(1) }],
    ['a check of the service', CHECK, about('apache.rocketmq.v2.MessagingService'), { 'grpc-status': '0', body: serving(1) }],
    ['a check of another service', CHECK, about('other'), { 'grpc-status': '5' }],
    ['a large check', CHECK, framed(Buffer.alloc(2000)), { 'grpc-status': '8' }],
  ])('answers %s', async (_, headers, body, expected) => {
    expect(await request(headers, body).response).toMatchObject(expected);
  });

  it('reports its stop to those who watch its health', async () => {
    const watches = [request(WATCH, about('')), request(WATCH, about('other'))];
    await Promise.all(watches.map(({ stream }) => once(stream, 'data')));
    await bed.gateway.stop(1000);
    expect(await Promise.all(watches.map(({ response }) => response))).toMatchObject([{ body: serving(1, 2) }, { body: serving(3, 2) }]);
  });
});
