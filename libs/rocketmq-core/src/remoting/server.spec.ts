import { type OperationFailed } from '../base/index.js';
import {
  ConsumerSendMsgBack,
  defineCommand,
  encodeFrame,
  type Frame,
  QueryConsumerOffset,
  required,
  ResponseCode,
  string,
} from '../protocol/index.js';
import { silentLogger, SystemClock } from '../runtime/index.js';
import { ScriptedPeer } from '../../testing/index.js';
import { RemotingClient } from './client.js';
import type { RemotingLimits } from './config.js';
import { type Handler, route } from './ports.js';
import type { Reply } from './reply.js';
import { RemotingServer } from './server.js';

const Ask = defineCommand({
  code: 9001,
  name: 'ASK',
  access: 'any',
  request: { question: required(string) },
  response: { answer: required(string) },
});
const clock = new SystemClock();
const cleanUp: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const end of cleanUp.splice(0).reverse()) await end();
});

async function serve(handler: Handler<typeof Ask>, limits: Partial<RemotingLimits> = {}) {
  const server = new RemotingServer({
    host: '127.0.0.1',
    port: 0,
    clock,
    logger: silentLogger,
    routes: [route(Ask, handler, 'default')],
    limits,
  });
  const { port } = await server.start();
  cleanUp.push(() => server.stop(1000));
  const client = new RemotingClient({ clock, logger: silentLogger });
  cleanUp.push(() => client.close(1000));
  return { server, client, port, address: `127.0.0.1:${port}` };
}
const echo: Handler<typeof Ask> = ({ header, body }) => ({ code: 0, header: { answer: `${header.question}!` }, body });
const requestOf = (question: string, opaque = 1): Frame => ({
  code: Ask.code,
  language: 'JAVA',
  version: 479,
  opaque,
  flag: 0,
  remark: undefined,
  body: undefined,
  serialization: 'JSON',
  ext: new Map([['question', question]]),
});
const timeoutMs = 5000;

describe('RemotingServer', () => {
  it('serves many requests of several sizes over one socket', async () => {
    const { client, address, server } = await serve(echo);
    const bodies = Array.from({ length: 50 }, (_, i) => Buffer.alloc(i * 3000, i));
    const answers = await Promise.all(bodies.map((body, i) => client.invoke(address, Ask, { question: String(i) }, { timeoutMs, body })));
    expect(answers.map(({ header }) => header.answer)).toEqual(bodies.map((_, i) => `${i}!`));
    answers.forEach(({ body = Buffer.alloc(0) }, i) => expect(body.equals(bodies[i] ?? Buffer.alloc(1))).toBe(true));
    expect(server.peers.size).toBe(1);
  });

  it('reads large requests of a user while strangers have used up their input budget', async () => {
    const server = new RemotingServer({
      host: '127.0.0.1',
      port: 0,
      clock,
      logger: silentLogger,
      routes: [route(Ask, echo, 'default')],
      limits: { inputBytesTotalMax: 1_000_000 },
      newcomers: { frameSizeMax: 1_000_000, requestsMax: 16, timeoutMs: 600_000 },
      hooks: [{ before: (request) => void (request.user = 'shop') }],
    });
    const { port } = await server.start();
    const client = new RemotingClient({ clock, logger: silentLogger });
    cleanUp.push(
      () => server.stop(0),
      () => client.close(0),
    );
    const body = Buffer.alloc(800_000);
    const begun = Buffer.concat(encodeFrame({ ...requestOf('x'), body })).subarray(0, 50_000);
    for (let strangers = 0; strangers < 25; strangers += 1) await (await ScriptedPeer.connect(port)).send(begun);
    await client.invoke(`127.0.0.1:${port}`, Ask, { question: 'login' }, { timeoutMs });
    const answer = await client.invoke(`127.0.0.1:${port}`, Ask, { question: 'large' }, { timeoutMs, body });
    expect(answer.body).toHaveLength(body.length);
  });

  it('sends a body in parts as one frame', async () => {
    const parts = [Buffer.alloc(10, 'a'), Buffer.alloc(100_000, 'b'), Buffer.alloc(10, 'c')];
    const { client, address } = await serve(() => ({ code: 0, header: { answer: '' }, body: parts }));
    const { body } = await client.invoke(address, Ask, { question: 'x' }, { timeoutMs });
    expect(body?.equals(Buffer.concat(parts))).toBe(true);
  });

  it('refuses an address that is taken with a message that names it', async () => {
    const { port } = await serve(echo);
    const second = new RemotingServer({ host: '127.0.0.1', port, clock, logger: silentLogger, routes: [] });
    const error = await second.start().catch((caught: OperationFailed) => caught);
    expect(error).toMatchObject({ reason: 'io', message: expect.stringContaining(`127.0.0.1:${port}`) });
    await second.stop(100);
  });

  it('closes connections over its limit and serves the others', async () => {
    const { port } = await serve(echo, { connectionsMax: 1 });
    const first = await ScriptedPeer.connect(port);
    await first.send(...encodeFrame(requestOf('a')));
    expect((await first.receive()).ext?.get('answer')).toBe('a!');
    const second = await ScriptedPeer.connect(port);
    await second.closed;
    await first.send(...encodeFrame(requestOf('b')));
    expect((await first.receive()).ext?.get('answer')).toBe('b!');
    first.close();
  });

  it('notices a peer that closes, and survives one that is gone at once', async () => {
    const { port, server, client, address } = await serve(echo);
    (await ScriptedPeer.connect(port)).reset();
    const peer = await ScriptedPeer.connect(port);
    await peer.send(...encodeFrame(requestOf('a')));
    await peer.receive();
    const gone = Promise.withResolvers<void>();
    for (const connection of server.peers) connection.onClose(() => server.peers.size === 0 && gone.resolve());
    peer.close();
    await gone.promise;
    expect((await client.invoke(address, Ask, { question: 'x' }, { timeoutMs })).code).toBe(0);
  });

  it('notices each of many peers that leave together', async () => {
    const { port, server } = await serve(echo);
    const served = async () => {
      const peer = await ScriptedPeer.connect(port);
      await peer.send(...encodeFrame(requestOf('a')));
      await peer.receive();
      return peer;
    };
    const peers = await Promise.all(Array.from({ length: 250 }, served));
    const gone = Promise.withResolvers<void>();
    for (const connection of server.peers) connection.onClose(() => server.peers.size === 0 && gone.resolve());
    for (const peer of peers) peer.close();
    await gone.promise;
    expect(server.peers.size).toBe(0);
  });

  it('asks its peers over their own connections', async () => {
    const { server, port } = await serve(echo);
    const peer = await ScriptedPeer.connect(port);
    await peer.send(...encodeFrame(requestOf('hello')));
    await peer.receive();
    const [connection] = server.peers;
    const asked = connection?.invoke(Ask, { question: 'and you?' }, { timeoutMs });
    const { opaque, ext } = await peer.receive();
    expect(ext?.get('question')).toBe('and you?');
    await peer.send(...encodeFrame({ ...requestOf(''), opaque, flag: 1, code: 0, ext: new Map([['answer', 'fine']]) }));
    expect((await asked)?.header.answer).toBe('fine');
    peer.close();
  });

  it('does not answer a failed send-back of a Go client, which would treat any response as a success', async () => {
    const stored = Promise.withResolvers<Reply<typeof ConsumerSendMsgBack>>();
    const sendBack = route(
      ConsumerSendMsgBack,
      ({ frame }) => (frame.opaque === 1 ? stored.promise : { code: ResponseCode.SYSTEM_ERROR }),
      'send',
    );
    const server = new RemotingServer({ host: '127.0.0.1', port: 0, clock, logger: silentLogger, routes: [sendBack] });
    cleanUp.push(() => server.stop(0));
    const peer = await ScriptedPeer.connect((await server.start()).port);
    const from = (language: string, opaque: number) => encodeFrame({ ...requestOf('', opaque), code: ConsumerSendMsgBack.code, language });
    await peer.send(...from('GO', 1), ...from('GO', 2), ...from('JAVA', 3));
    expect(await peer.receive()).toMatchObject({ opaque: 3, code: ResponseCode.SYSTEM_ERROR });
    const stopped = server.stop(10_000);
    await peer.send(...from('GO', 4), ...from('JAVA', 5));
    expect(await peer.receive()).toMatchObject({ opaque: 5, code: ResponseCode.GO_AWAY });
    stored.resolve({ code: ResponseCode.SUCCESS });
    expect(await peer.receive()).toMatchObject({ opaque: 1, code: ResponseCode.SUCCESS });
    await stopped;
  });

  it('does not answer a failed offset query of a Java 4.x client, which would conclude that its group has no offset', async () => {
    const { SERVICE_NOT_AVAILABLE, NO_PERMISSION, QUERY_NOT_FOUND, SUCCESS } = ResponseCode;
    const query = route(QueryConsumerOffset, ({ frame }) => ({ code: frame.opaque }), 'consumerManage');
    const server = new RemotingServer({ host: '127.0.0.1', port: 0, clock, logger: silentLogger, routes: [query] });
    cleanUp.push(() => server.stop(0));
    const peer = await ScriptedPeer.connect((await server.start()).port);
    const endingWith = (code: number, version: number, language = 'JAVA') =>
      encodeFrame({ ...requestOf('', code), code: QueryConsumerOffset.code, version, language });
    await peer.send(...[SERVICE_NOT_AVAILABLE, NO_PERMISSION, QUERY_NOT_FOUND, SUCCESS].flatMap((code) => endingWith(code, 409)));
    await peer.send(...endingWith(NO_PERMISSION, 413), ...endingWith(SERVICE_NOT_AVAILABLE, 317, 'GO'));
    for (const code of [QUERY_NOT_FOUND, SUCCESS, NO_PERMISSION, SERVICE_NOT_AVAILABLE]) expect((await peer.receive()).code).toBe(code);
    peer.close();
  });

  it('stops: finishes what runs, turns new requests away and ends when the peer stays', async () => {
    const reply = Promise.withResolvers<Reply<typeof Ask>>();
    const { server, port } = await serve(({ header }) =>
      header.question === 'slow' ? reply.promise : { code: 0, header: { answer: '' } },
    );
    const peer = await ScriptedPeer.connect(port);
    await peer.send(...encodeFrame(requestOf('slow', 1)));
    await peer.send(...encodeFrame(requestOf('quick', 2)));
    expect((await peer.receive()).opaque).toBe(2);
    const stopped = server.stop(10_000);
    await peer.send(...encodeFrame(requestOf('new', 3)));
    expect(await peer.receive()).toMatchObject({ opaque: 3, code: ResponseCode.GO_AWAY });
    await expect(ScriptedPeer.connect(port)).rejects.toThrow('ECONNREFUSED');
    reply.resolve({ code: 0, header: { answer: 'done' } });
    expect(await peer.receive()).toMatchObject({ opaque: 1, code: 0 });
    await stopped;
    await peer.closed;
    expect(server.peers.size).toBe(0);
  });
});
