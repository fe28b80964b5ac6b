import { getEventListeners } from 'node:events';
import type { OperationFailed } from '../base/index.js';
import { defineCommand, encodeFrame, type Frame, required, ResponseCode, string } from '../protocol/index.js';
import { silentLogger, SystemClock } from '../runtime/index.js';
import { FakeClock, type ScriptedPeer, ScriptedServer } from '../../testing/index.js';
import { RemotingClient } from './client.js';
import { type CallOptions, route } from './ports.js';

const Ask = defineCommand({
  code: 9001,
  name: 'ASK',
  access: 'any',
  request: { question: required(string) },
  response: { answer: required(string) },
});
const timeoutMs = 5000;
/** More than the operating system accepts for a peer that does not read. */
const LARGE = 15 * 1024 * 1024;
const reasonOf = (call: Promise<unknown>) =>
  call.then(
    () => 'fine',
    (error: OperationFailed) => error.reason,
  );
const frameOf = ({ opaque }: Frame, answer?: string) =>
  ({
    code: 0,
    language: 'JAVA',
    version: 513,
    opaque,
    flag: 1,
    remark: undefined,
    body: undefined,
    serialization: 'ROCKETMQ',
    ext: new Map(answer === undefined ? [] : [['answer', answer]]),
  }) as const;
const answerTo = (request: Frame, answer: string): Buffer[] => encodeFrame(frameOf(request, answer));

describe('RemotingClient', () => {
  let server: ScriptedServer;
  let client: RemotingClient;
  beforeEach(async () => {
    server = await ScriptedServer.listen();
    client = new RemotingClient({ clock: new SystemClock(), logger: silentLogger });
  });
  afterEach(async () => {
    await client.close(100);
    await server.close();
  });
  const ask = (question = 'x', options = { timeoutMs }) => client.invoke(server.address, Ask, { question }, options);

  it('dials once for callers that come together, and again after the connection is lost', async () => {
    const lost: string[] = [];
    const noticed = new Promise<void>((resolve) => client.onClose((address) => (lost.push(address), resolve())));
    const calls = [ask('a'), ask('b'), ask('c')];
    const peer = await server.accept();
    for (let i = 0; i < 3; i += 1) {
      const request = await peer.receive();
      await peer.send(...answerTo(request, `${request.ext?.get('question')}!`));
    }
    expect((await Promise.all(calls)).map(({ header, version }) => [header.answer, version])).toEqual([
      ['a!', 513],
      ['b!', 513],
      ['c!', 513],
    ]);
    expect(client.isConnected(server.address)).toBe(true);
    peer.close();
    await noticed;
    expect([lost, client.isConnected(server.address)]).toEqual([[server.address], false]);
    const again = ask('d');
    const second = await server.accept();
    await second.send(...answerTo(await second.receive(), 'd!'));
    expect((await again).header.answer).toBe('d!');
    expect(server.count).toBe(2);
  });

  it('repeats a request that was answered with GO_AWAY over a new connection, and keeps the old one for answers that are due', async () => {
    const replaced: string[] = [];
    client.onReplace((address) => replaced.push(address));
    const held = ask('held');
    const old = await server.accept();
    const heldRequest = await old.receive();
    const asked = ask('a');
    const goAway = encodeFrame({ ...frameOf(await old.receive()), code: ResponseCode.GO_AWAY });
    await old.send(...goAway);
    const next = await server.accept();
    await next.send(...answerTo(await next.receive(), 'from the new server'));
    expect((await asked).header.answer).toBe('from the new server');
    await old.send(...answerTo(heldRequest, 'from the old server'));
    expect((await held).header.answer).toBe('from the old server');
    const further = ask('b');
    await next.send(...answerTo(await next.receive(), 'again'));
    expect([(await further).header.answer, server.count, replaced]).toEqual(['again', 2, [server.address]]);
  });

  it('tries again after a dial that failed', async () => {
    const { port } = server;
    await server.close();
    expect(await reasonOf(ask())).toBe('connection');
    server = await ScriptedServer.listen(port);
    const call = ask();
    const peer = await server.accept();
    await peer.send(...answerTo(await peer.receive(), 'now'));
    expect((await call).header.answer).toBe('now');
  });

  it.each(['localhost', ':1', 'host:', 'host:0', 'host:65536', 'host:12x'])('refuses the address %s', async (address) => {
    expect(await reasonOf(client.invoke(address, Ask, { question: 'x' }, { timeoutMs }))).toBe('refused');
  });

  it('sends one after the other what is too much at once', async () => {
    await client.close(0);
    client = new RemotingClient({ clock: new SystemClock(), logger: silentLogger, limits: { outputBytesMax: 3000 } });
    const body = Buffer.alloc(1000);
    const questions = Array.from({ length: 8 }, (_, i) => `${i}`);
    const calls = questions.map((question) => client.invoke(server.address, Ask, { question }, { timeoutMs, body }));
    const notices = questions.map((question) => client.oneway(server.address, Ask, { question }, { body }));
    const peer = await server.accept();
    const asked: (string | undefined)[] = [];
    while (asked.length < 16) {
      const request = await peer.receive();
      asked.push(request.ext?.get('question'));
      if (request.flag === 0) await peer.send(...answerTo(request, ''));
    }
    expect(asked).toEqual([...questions, ...questions]);
    await Promise.all([...calls, ...notices]);
  });

  it('serves requests of the server with its own routes', async () => {
    await client.close(0);
    client = new RemotingClient({
      clock: new SystemClock(),
      logger: silentLogger,
      routes: [route(Ask, ({ header }) => ({ code: 0, header: { answer: `${header.question}?` } }), 'default')],
    });
    await client.oneway(server.address, Ask, { question: 'hello' });
    const peer = await server.accept();
    expect((await peer.receive()).flag).toBe(2);
    const push: Frame = {
      code: 9001,
      language: 'JAVA',
      version: 513,
      opaque: 5,
      flag: 0,
      remark: undefined,
      ext: new Map([['question', 'push']]),
      body: undefined,
      serialization: 'JSON',
    };
    await peer.send(...encodeFrame(push));
    const answered = await peer.receive();
    expect([answered.opaque, answered.flag, answered.ext?.get('answer')]).toEqual([5, 1, 'push?']);
    await peer.send(...encodeFrame({ ...push, code: 40, opaque: 6 }));
    expect((await peer.receive()).code).toBe(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
  });

  it('does not keep a caller waiting for a dial that it has given up', async () => {
    const dialler = new AbortController();
    const call = () => reasonOf(client.invoke(server.address, Ask, { question: 'x' }, { timeoutMs, signal: dialler.signal }));
    const early = call();
    dialler.abort();
    expect(await Promise.all([early, call()])).toEqual(['aborted', 'aborted']);
    expect(client.isConnected(server.address)).toBe(false);
    expect(getEventListeners(dialler.signal, 'abort')).toEqual([]);
  });

  it('gives up dialling when it is closed', async () => {
    const call = reasonOf(ask());
    await client.close(1000);
    expect(await call).toBe('closed');
  });

  it('fails what waits when it is closed, and refuses everything afterwards', async () => {
    const call = reasonOf(ask());
    const peer = await server.accept();
    await peer.receive();
    const closed = client.close(1000);
    expect(await reasonOf(ask())).toBe('closed');
    await closed;
    expect(await call).toBe('closed');
    await peer.closed;
    expect(await reasonOf(ask())).toBe('closed');
  });
});

describe('RemotingClient on a standing clock', () => {
  it('leaves a peer that was silent for a whole call, but not one that is only slow', async () => {
    const clock = new FakeClock();
    const server = await ScriptedServer.listen();
    const client = new RemotingClient({ clock, logger: silentLogger });
    const ask = (question: string) => client.invoke(server.address, Ask, { question }, { timeoutMs: 3000 });
    const receiveTwo = async (peer: ScriptedPeer) => [await peer.receive(), await peer.receive()] as const;
    const slow = reasonOf(ask('slow'));
    const quick = ask('quick');
    const peer = await server.accept();
    const [, second] = await receiveTwo(peer);
    await clock.advance(1000);
    await peer.send(...answerTo(second, ''));
    await quick;
    await clock.advance(2000);
    expect([await slow, client.isConnected(server.address)]).toEqual(['timeout', true]);
    const silent = reasonOf(ask('silent'));
    await peer.receive();
    await clock.advance(3000);
    expect([await silent, client.isConnected(server.address)]).toEqual(['timeout', false]);
    await client.close(0);
    await server.close();
    expect(clock.timerCount).toBe(0);
  });

  it('ends a wait for a full connection at its deadline, or when the connection is lost', async () => {
    const clock = new FakeClock();
    const server = await ScriptedServer.listen();
    const client = new RemotingClient({ clock, logger: silentLogger, limits: { outputBytesMax: LARGE + 500 } });
    const giveUp = new AbortController();
    const ask = (size: number, options: Partial<CallOptions> = {}) =>
      reasonOf(client.invoke(server.address, Ask, { question: 'x' }, { timeoutMs: 9000, body: Buffer.alloc(size), ...options }));
    await client.oneway(server.address, Ask, { question: 'x' });
    const peer = await server.accept();
    peer.stopReading();
    const first = ask(LARGE);
    expect(await ask(1000, { failWhenFull: true })).toBe('overload');
    const [late, aborted, lost] = [ask(1000, { timeoutMs: 500 }), ask(1000, { signal: giveUp.signal }), ask(1000)];
    await clock.advance(500);
    expect(await late).toBe('overload');
    giveUp.abort();
    expect(await aborted).toBe('aborted');
    peer.close();
    expect(await Promise.all([first, lost])).toEqual(['connection', 'connection']);
    await client.close(0);
    await server.close();
    expect(clock.timerCount).toBe(0);
  });

  it('leaves no peer for a silence that is its own: it did not get to listening', async () => {
    class StallingClock extends FakeClock {
      stalledMs = 0;
      override monotonic(): number {
        return super.monotonic() + this.stalledMs;
      }
    }
    const clock = new StallingClock();
    const server = await ScriptedServer.listen();
    const client = new RemotingClient({ clock, logger: silentLogger });
    const call = reasonOf(client.invoke(server.address, Ask, { question: 'x' }, { timeoutMs: 1000 }));
    await (await server.accept()).receive();
    await clock.advance(999);
    clock.stalledMs = 400;
    await clock.advance(1);
    expect([await call, client.isConnected(server.address)]).toEqual(['timeout', true]);
    await client.close(0);
    await server.close();
  });
});
