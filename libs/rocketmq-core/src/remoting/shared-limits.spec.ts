import { jest } from '@jest/globals';
import { FakeClock, streamPair } from '../../testing/index.js';
import { HeartBeat } from '../protocol/index.js';
import { silentLogger } from '../runtime/index.js';
import { Budget } from './budget.js';
import { Caller, defaultIdentity } from './calls.js';
import { defaultLimits } from './config.js';
import { Connection, type ConnectionTraits } from './connection.js';
import { TurnFlush } from './outbox.js';

/** The length word and the header word, which arrive before the size of a frame is known. */
const PREFIX_SIZE = 8;

/** The connections of one server. Each request runs until the test calls its entry in `running`. */
function create(count: number, limits = defaultLimits, inputSize = 1_000_000) {
  const clock = new FakeClock();
  const running: (() => void)[] = [];
  const traits: ConnectionTraits = {
    clock,
    logger: silentLogger,
    limits,
    accepted: true,
    input: new Budget(inputSize),
    output: new Budget(1_000_000),
    turns: new TurnFlush(clock),
    caller: new Caller(defaultIdentity),
    sink: {
      request: (_, connection, size) => {
        connection.requestBegun(size);
        running.push(() => connection.requestEnded(size));
      },
    },
  };
  const peers = Array.from({ length: count }, () => {
    const [remote, local] = streamPair(clock);
    return { remote, local, connection: new Connection(local, traits) };
  });
  return { ...traits, clock, running, peers };
}

describe('the limits for all connections', () => {
  it('let incomplete frames that exceed them finish one after the other', async () => {
    const { caller, clock, input, running, peers } = create(4);
    const frame = Buffer.concat(caller.encode(caller.call(HeartBeat, {}, { body: Buffer.alloc(2_000_000), address: '' }), 1, 0));
    for (const { remote } of peers) remote.write([frame.subarray(0, 1_500_000)]);
    await clock.settle();
    peers.shift()?.connection.close('gone in its turn');
    for (const { remote } of peers) remote.write([frame.subarray(1_500_000)]);
    for (let left = peers.length; left > 0; left -= 1) {
      await clock.settle();
      expect(running).toHaveLength(1);
      running.pop()?.();
    }
    expect(input.used).toBe(0);
  });

  it.each([100, 65_536, 1_500_000])('count all the memory of a large frame of which %d bytes have arrived', async (size) => {
    const { caller, clock, input, peers } = create(1);
    const frame = Buffer.concat(caller.encode(caller.call(HeartBeat, {}, { body: Buffer.alloc(8_000_000), address: '' }), 1, 0));
    const allocate = jest.spyOn(Buffer, 'allocUnsafeSlow');
    peers[0]?.remote.write([frame.subarray(0, size)]);
    await clock.settle();
    const allocated = allocate.mock.calls.reduce((sum, [pieceSize]) => sum + pieceSize, PREFIX_SIZE);
    allocate.mockRestore();
    expect(input.used).toBe(allocated);
    expect(allocated).toBeGreaterThanOrEqual(size);
    expect(allocated).toBeLessThanOrEqual(size + 4096);
  });

  it.each([
    { uploads: 48, size: 1024 * 1024, arrivedSize: 540_000 },
    { uploads: 800, size: 60_000, arrivedSize: 10_000 },
  ])('let a send pass beside $uploads slow uploads whose received bytes fit the budget', async ({ uploads, size, arrivedSize }) => {
    const { caller, clock, running, peers } = create(uploads + 1, defaultLimits, 32 * 1024 * 1024);
    const frameOf = (bodySize: number) =>
      Buffer.concat(caller.encode(caller.call(HeartBeat, {}, { body: Buffer.alloc(bodySize), address: '' }), 1, 0));
    const write = async (streams: typeof peers, bytes: Buffer, step: number) => {
      for (let at = 0; at < bytes.length; at += step) {
        for (const { remote } of streams) remote.write([bytes.subarray(at, at + step)]);
        await clock.settle();
      }
    };
    await write(peers.slice(1), frameOf(size).subarray(0, arrivedSize), 25_000);
    await write(peers.slice(0, 1), frameOf(2_000_000), 65_536);
    expect(running).toHaveLength(1);
  });

  it('let a send pass while many slow peers have only begun their large frames', async () => {
    const { caller, clock, running, peers } = create(101, defaultLimits, 32 * 1024 * 1024);
    const frameOf = (size: number) =>
      Buffer.concat(caller.encode(caller.call(HeartBeat, {}, { body: Buffer.alloc(size), address: '' }), 1, 0));
    const [large, small] = [frameOf(4_000_000), frameOf(500_000)];
    for (const { remote } of peers.slice(1)) remote.write([large.subarray(0, 65_536)]);
    for (let at = 0; at < small.length; at += 65_536) {
      await clock.settle();
      peers[0]?.remote.write([small.subarray(at, at + 65_536)]);
    }
    await clock.settle();
    expect(running).toHaveLength(1);
  });

  it('hold against many fair shares, and leave room for small answers', () => {
    const { output, peers } = create(50);
    for (const { connection } of peers) connection.offer([Buffer.alloc(200_000)]);
    expect(output.used).toBe(2_000_000);
    expect(peers.at(-1)?.connection.offer([Buffer.alloc(2000)])).toBe(true);
  });

  it('let a notification without a body pass, until those pile up at a peer that does not read', async () => {
    const { clock, output, running, peers, ...traits } = create(1, { ...defaultLimits, outputBytesMax: 5000, fairShareSize: 100 });
    for (const { remote, local, connection } of peers) {
      new Connection(remote, { ...traits, clock, output, accepted: false });
      local.clog();
      connection.oneway(HeartBeat, {}, { body: Buffer.alloc(2000) });
      output.take(output.max);
      connection.oneway(HeartBeat, {});
      local.unclog();
      await clock.settle();
      expect(running).toHaveLength(2);
      local.clog();
      for (let i = 0; i < 200; i += 1) connection.oneway(HeartBeat, {});
    }
    expect(peers[0]?.connection.closed).toBe(true);
  });
});
