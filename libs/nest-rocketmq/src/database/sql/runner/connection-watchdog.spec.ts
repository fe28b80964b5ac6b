// The decisions that depend on time or on several servers. `test/services/failover` has the drivers and the real servers.
import type { Socket } from 'node:net';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { watchedPool } from '../adapters/watched-pools.js';
import type { SessionSql } from '../base/driver-pool.js';
import { ConnectionWatchdog } from './connection-watchdog.js';

/** Two transactions on the server `first`, of which the one with the id 1 waits for a response. */
async function scene() {
  const [clock, events] = [new FakeClock(), [] as string[]];
  const server = { name: 'first', isUp: true, isBalanced: false, working: [] as string[] };
  const sockets = [1, 2].map(() => ({ bytesRead: 0, destroyed: false, isPaused: () => false }));
  const connections = sockets.map((socket, at) => ({
    driver: {},
    socket: socket as Socket,
    id: String(at + 1),
    isIdle: false,
    pendingText: at === 0 ? 'UPDATE orders' : undefined,
    close() {
      socket.destroyed = true;
      events.push(`closed ${at + 1}`);
      watchdog.end(sessions[at], { error: new Error('closed') });
    },
  }));
  const sql: SessionSql = {
    abortsOnError: false,
    identify: async (ask) => ({ id: String(await ask('')), server: server.name, since: '' }),
    isBalanced: () => Promise.resolve(server.isBalanced),
    working: () => Promise.resolve(server.working.map((id) => ({ id, runningMs: 0, waitsForLock: true }))),
    lockWaits: () => Promise.resolve([]),
    cancel: (_, { id }) => Promise.resolve(void events.push(`cancelled ${id}`)),
    end: (_, { id }) => Promise.resolve(void events.push(`ended ${id}`)),
  };
  const query = () => (server.isUp ? Promise.resolve('9') : Promise.reject(new Error('down')));
  const pool = {
    isClosed: false,
    connections: () => connections.filter(({ socket }) => !socket.destroyed),
    createProbe: () => ({ connect: query, query, close: () => undefined }),
  };
  const watchdog: ConnectionWatchdog = new ConnectionWatchdog({ sql, pool: () => pool, aside: (work) => work(query) }, clock);
  const sessions = connections.map(() => watchdog.begin(true));
  for (const [at, { driver, id }] of connections.entries()) await sessions[at]?.attach(driver, () => Promise.resolve(id));
  const pass = async (seconds: number, isOtherAnswered = false) => {
    for (let second = 0; second < seconds; second += 1) {
      sockets[1]!.bytesRead += Number(isOtherAnswered);
      await clock.advance(1000);
    }
  };
  return { clock, events, server, watchdog, sessions, pass };
}

describe('ConnectionWatchdog', () => {
  it('keeps a connection for as long as the server works on its statement, and then closes it and ends its session', async () => {
    const { events, server, sessions, pass } = await scene();
    server.working = ['1'];
    await pass(120);
    expect([events, sessions[0]?.waitsFor]).toEqual([[], 'a database lock']);
    server.working = [];
    await pass(15);
    expect(events).toEqual(['closed 1', 'ended 1']);
  });

  it('closes nothing while the server cannot be asked', async () => {
    const { events, server, sessions, pass } = await scene();
    server.isUp = false;
    await pass(120);
    expect([events, sessions[0]?.isUnanswered]).toEqual([[], true]);
  });

  it('neither cancels nor ends the session that has the same id on the new server', async () => {
    const { events, server, sessions, pass } = await scene();
    Object.assign(server, { name: 'second', working: ['1'] });
    await sessions[0]?.cancel();
    await pass(30);
    expect(events).toEqual(['closed 1']);
  });

  it('ignores another node of a cluster while the node of the statement answers other connections', async () => {
    const { events, server, pass } = await scene();
    server.name = 'second';
    await pass(120, true);
    expect(events).toEqual([]);
  });

  it('closes nothing behind a proxy that may have sent the statement to a standby', async () => {
    const { events, server, sessions, pass } = await scene();
    server.isBalanced = true;
    await pass(120);
    expect([events, sessions[0]?.waitsFor]).toEqual([[], 'a database statement']);
  });

  it('leaves no timer when its store has no further user', async () => {
    const { clock, watchdog, sessions, pass } = await scene();
    await pass(15);
    watchdog.end(sessions[1], undefined);
    watchdog.forget();
    expect(clock.timerCount).toBe(0);
  });

  it('does not watch a connection whose stream is not a socket', () => {
    expect(watchedPool({ _clients: [{ connection: { stream: {} } }], _idle: [], _remove: String, Client: Object })?.connections()).toEqual(
      [],
    );
  });
});
