import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { SeededRandom } from 'rocketmq-core/internal/testing';
import { isLong } from '../../../rocketmq-core/test/kit/sizes.js';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { buildServers, startBrokerProgram } from '../kit/programs.js';
import {
  bodiesOf,
  encoded,
  framed,
  handleOf,
  inSeconds,
  message,
  names,
  type RawCall,
  RawClient,
  receiving,
  seconds,
  subscribing,
} from '../kit/raw-client.js';

const MIB = 2 ** 20;
const factor = isLong ? 10 : 1;
const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at));

function frame(type: number, flags: number, streamId: number, payload: Buffer): Buffer {
  const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, 0]);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt32BE(streamId, 5);
  return Buffer.concat([head, payload]);
}

/** HEADERS with literal fields (RFC 7541, section 6.2.2). */
function headersOf(streamId: number): Buffer {
  const path = '/apache.rocketmq.v2.MessagingService/SendMessage';
  const fields = {
    ':method': 'POST',
    ':scheme': 'http',
    ':authority': 'a',
    ':path': path,
    'content-type': 'application/grpc',
    'x-mq-client-id': 'raw',
  };
  const sized = (text: string) => String.fromCharCode(text.length) + text;
  return frame(
    1,
    4,
    streamId,
    Buffer.from(
      Object.entries(fields)
        .map(([name, value]) => `\0${sized(name)}${sized(value)}`)
        .join(''),
    ),
  );
}

/** After a GOAWAY for a protocol error, Node may leave the socket open and unread. Only the next PING of the gateway then closes it. */
function dismissal(socket: Socket): Promise<unknown> {
  let bytes = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    for (let at = 0; at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3)) if (bytes[at + 3] === 7) socket.destroy();
  });
  return new Promise((closed) => socket.on('close', closed));
}

const preface = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(4, 0, 0, Buffer.alloc(0))]);

describe('a broker with the limits of a machine of 512 MiB, beside an honest gRPC client', () => {
  const random = new SeededRandom(Number(process.env.TEST_SEED));
  const home = temporaryFolder('bad-clients');
  const clients: RawClient[] = [];
  let broker: Awaited<ReturnType<typeof startBrokerProgram>>;
  let honest: RawClient;

  const newClient = () => clients[clients.push(new RawClient(broker.grpcEndpoint)) - 1] as RawClient;
  const newSocket = () =>
    connect(Number(broker.grpcEndpoint.split(':')[1]), '127.0.0.1')
      .on('error', () => undefined)
      .resume();

  function damaged(bytes: Buffer, from: number): Buffer {
    const copy = Buffer.from(bytes);
    for (let left = 1 + random.below(3); left > 0; left--) copy[from + random.below(copy.length - from)] = random.below(256);
    return copy;
  }

  async function receive(mayTimeOut: () => boolean): Promise<RawCall> {
    const isExcused = mayTimeOut();
    const call = await honest.receive('honest', 'honest');
    return isExcused && call.code === 'PROXY_TIMEOUT' ? receive(mayTimeOut) : call;
  }

  async function roundTrip(mayTimeOut = () => false) {
    expect((await honest.send('honest', 'here')).code).toBe('OK');
    const { code, messages } = await receive(mayTimeOut);
    expect([code, bodiesOf(messages)]).toEqual(['OK', ['here']]);
    expect((await honest.ack('honest', 'honest', handleOf(messages[0]))).code).toBe('OK');
  }

  /**
   * The honest client works during the abuse, and while its connections are still open. A broker serves reads in the order of their arrival, as
   * Apache does. With `fillsReadQueue`, a receive therefore waits behind the abuse, and on a slow machine the gateway's time can pass first.
   */
  async function survives(abuse: () => Promise<unknown>, { fillsReadQueue = false } = {}) {
    const state = { isOver: false };
    const work = async () => {
      while (!state.isOver) await roundTrip(() => fillsReadQueue && !state.isOver);
    };
    await Promise.all([work(), abuse().finally(() => (state.isOver = true))]);
    await roundTrip();
    const peakKib = Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${broker.program.child.pid}/status`, 'utf8'))?.[1]);
    expect(peakKib / 1024).toBeLessThan(512);
    expect(broker.program.lines.filter((line) => !/"level":"(info|warn)"/.test(line))).toEqual([]);
  }

  beforeAll(async () => {
    buildServers();
    const limits = {
      connectionInputSizeMax: 16 * MIB,
      serverInputSizeMax: 32 * MIB,
      connectionOutputSizeMax: 16 * MIB,
      serverOutputSizeMax: 64 * MIB,
    };
    // Node takes half of such a machine for its heap.
    broker = await startBrokerProgram({ ...limits, storePathRootDir: home.folder, namesrvAddr: '' }, ['--max-old-space-size=256']);
    honest = new RawClient(broker.grpcEndpoint);
  });
  afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));
  afterAll(async () => {
    await Promise.all([honest.close(), broker.program.kill()]);
    home.remove();
  });

  it('survives damaged frames', () =>
    survives(async () => {
      const call = (id: number) => [headersOf(id), frame(0, 1, id, encoded('SendMessage', { messages: [message('damaged')] }))];
      const bytes = Buffer.concat([preface, ...call(1), frame(8, 0, 0, Buffer.from([0, 0, 1, 0])), ...call(3)]);
      const exchange = () => dismissal(newSocket().end(damaged(bytes, 0)));
      for (let round = 0; round < 10 * factor; round++) await Promise.all(times(30, exchange));
    }));

  it('answers damaged messages', () =>
    survives(async () => {
      const client = newClient();
      await client.send('damaged');
      const receiptHandle = handleOf((await client.take(1, 'g', 'damaged'))[0]);
      const common = {
        ...names('g', 'damaged'),
        receiptHandle,
        entries: [{ receiptHandle }],
        invisibleDuration: seconds(20),
        transactionId: '0:0:a',
      };
      const messages = [message('damaged', 'body', { tag: 't', keys: ['k'], priority: 1, deliveryTimestamp: inSeconds(5) }, { a: 'b' })];
      const request = { ...common, ...receiving('g', 'damaged'), ...subscribing('g', 'damaged'), messages };
      const methods =
        'QueryRoute QueryAssignment SendMessage ReceiveMessage AckMessage ChangeInvisibleDuration ForwardMessageToDeadLetterQueue EndTransaction Telemetry';
      const ask = (method: string) => client.call(method, damaged(encoded(method, request), 5), { 'grpc-timeout': '500m' });
      for (let round = 0; round < 5 * factor; round++) {
        const calls = await Promise.all(methods.split(' ').flatMap((method) => times(20, () => ask(method))));
        expect(
          calls.map(({ first }) => first.status?.message ?? '').filter((text) => /undefined|null|is not a function|NaN/.test(text)),
        ).toEqual([]);
      }
    }));

  it('closes a connection that cancels its calls in a flood', () =>
    survives(() => {
      const socket = newSocket();
      socket.write(
        Buffer.concat([
          preface,
          ...times(3000, (at) => [headersOf(2 * at + 1), frame(3, 0, 2 * at + 1, Buffer.from([0, 0, 0, 8]))]).flat(),
        ]),
      );
      return new Promise((closed) => socket.on('close', closed));
    }));

  it('survives a gigabyte of sends that never end', () =>
    survives(async () => {
      const most = framed(Buffer.alloc(MIB / 2), 4 * MIB);
      const streams = times(8, newClient).flatMap((client) => times(32, () => client.open('SendMessage').stream));
      await Promise.all(streams.map((stream) => new Promise((written) => stream.on('close', written).write(most, written))));
    }));

  it('survives readers that ask for 640 MiB and read nothing', () =>
    survives(
      async () => {
        const producer = newClient();
        for (let sent = 0; sent < 64; sent++) await producer.send('large', Buffer.alloc(MIB));
        const calls = times(10, newClient).flatMap((client, at) =>
          times(64, () => client.begin('ReceiveMessage', receiving(`slow-${at}`, 'large', { longPollingTimeout: seconds(0) }))),
        );
        await Promise.all(calls.map(({ stream }) => once(stream.pause(), 'response')));
      },
      { fillsReadQueue: true },
    ));

  it('survives push consumers that never acknowledge', () =>
    survives(async () => {
      const producer = newClient();
      const count = 2100;
      await Promise.all(times(count / 100, () => producer.call('SendMessage', { messages: times(100, () => message('many')) })));
      const hoard = async (at: number) => {
        const client = newClient();
        for (let taken = 0; taken < count;) {
          const { code, messages } = await client.receive(`greedy-${at}`, 'many', { autoRenew: true });
          if (code !== 'OK') return code;
          taken += messages.length;
        }
        return 'OK';
      };
      const refusals = new Set((await Promise.all(times(10 * factor, hoard))).filter((code) => code !== 'OK'));
      // The long run asks for more than the 200,000 messages that a broker leaves unacknowledged.
      expect([...refusals]).toEqual(isLong ? ['MESSAGE_NOT_FOUND'] : []);
      expect(broker.program.lines.some((line) => line.includes('popInflightMessageTotalMax'))).toBe(isLong);
    }));
});
