import { readdirSync, writeFileSync } from 'node:fs';
import { createBroker } from '../../src/broker/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { encodeFrame, type Frame, GetBrokerRuntimeInfo, RegisterBroker, UnregisterBroker } from '../../src/protocol/index.js';
import { RemotingServer, route } from '../../src/remoting/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import { FakeClock, freeListenPort, MemoryFileSystem, ScriptedPeer } from '../../testing/index.js';
import { BrokerFixture } from './broker-fixture.js';

const host = '127.0.0.1';
let clock: FakeClock;
let fixture: BrokerFixture;
const cleanUp: (() => unknown)[] = [];
beforeEach(() => {
  clock = new FakeClock();
  fixture = new BrokerFixture();
});
afterEach(async () => {
  for (const end of cleanUp.splice(0)) await end();
  await fixture.close();
});

/** A client that is served, and never closes its side of the connection. */
async function clingingClient(port: number): Promise<ScriptedPeer> {
  const peer = await ScriptedPeer.clingTo(port);
  cleanUp.push(() => peer.close());
  const request: Frame = {
    code: GetBrokerRuntimeInfo.code,
    language: 'JAVA',
    version: 479,
    opaque: 1,
    flag: 0,
    remark: undefined,
    serialization: 'JSON',
    ext: new Map(),
    body: undefined,
  };
  await peer.send(...encodeFrame(request));
  await peer.receive();
  return peer;
}

/** Takes registrations and never answers a farewell. */
async function silentNameServer(): Promise<{ readonly address: string; readonly farewell: Promise<void> }> {
  const farewell = Promise.withResolvers<void>();
  const registered = route(RegisterBroker, () => ({ code: 0 }), 'route');
  const unregistered = route(UnregisterBroker, () => (farewell.resolve(), new Promise<never>(() => undefined)), 'route');
  const server = new RemotingServer({ host, port: 0, routes: [registered, unregistered], clock, logger: silentLogger });
  const { port } = await server.start();
  cleanUp.push(() => clock.until(server.stop(0)));
  return { address: `${host}:${port}`, farewell: farewell.promise };
}

describe('the stop of a broker', () => {
  it('ends at its deadline with a clean store, although no client closes its connection and the name server is silent', async () => {
    const nameServer = await silentNameServer();
    const listenPort = await freeListenPort();
    await clock.until(fixture.start({ listenPort, namesrvAddr: nameServer.address }, { clock }));
    const clients = [await clingingClient(listenPort), await clingingClient(listenPort - 2)];
    const stopped = fixture.broker.stop(5000);
    await nameServer.farewell;
    await clock.advance(2500);
    await Promise.all(clients.map(({ left }) => left));
    await clock.advance(2500);
    await clock.until(stopped);
    expect(clock.monotonic()).toBe(5000);
    expect(readdirSync(fixture.root)).not.toContain('abort');
  });

  describe('with a waiting timer message', () => {
    const config = { storePathRootDir: '/store', mappedFileSizeTimerLog: 52_000 };
    let files: MemoryFileSystem;
    const start = (timerPrecisionMs: number) =>
      clock.until(fixture.start({ ...config, timerPrecisionMs }, { clock, files, timerWheelSlots: 1000 }));
    beforeEach(async () => {
      files = new MemoryFileSystem();
      await start(1000);
      const client = fixture.client();
      await clock.until(client.send('T', 'later', { properties: 'TIMER_DELAY_SEC\u000160\u0002' }));
      await clock.advance(200);
      await client.close();
    });

    it('leaves no loop running when the timer cannot be saved', async () => {
      files.fault = ({ path }) => (path.includes('timer') ? 'ENOSPC' : undefined);
      await clock.until(fixture.stop());
      expect(clock.timerCount).toBe(0);
    });

    it('leaves no loop running when the timer refuses the next start', async () => {
      await clock.until(fixture.stop());
      await expect(start(100)).rejects.toThrow('timerPrecisionMs=1000');
      expect(clock.timerCount).toBe(0);
    });
  });
});

describe('a stop during the start', () => {
  it.each([
    ['a new replica', {}],
    ['a known replica', { brokerIdentity: 'DefaultCluster#b#1' }],
    ['a replica that is moving its damaged store aside', { brokerIdentity: 'DefaultCluster#b#1', movingAside: 'aside-1' }],
  ])('leaves nothing of %s running', async (_, contents: Record<string, string>) => {
    for (const [name, text] of Object.entries(contents)) writeFileSync(`${fixture.root}/${name}`, text);
    const controllerAddr = (await silentNameServer()).address;
    const { timerCount } = clock;
    const place = { brokerName: 'b', listenPort: 0, haListenPort: 0, storePathRootDir: fixture.root, mappedFileSizeCommitLog: 65_536 };
    const replica = createBroker({ clock, config: { ...place, enableControllerMode: true, controllerAddr } });
    await clock.until(Promise.all([replica.start(), replica.stop(0)]));
    expect([replica.health().status, clock.timerCount]).toEqual(['down', timerCount]);
  });

  it('leaves nothing of a name server running', async () => {
    const nameServer = new NameServer({ clock, config: { listenPort: 0 } });
    await clock.until(Promise.all([nameServer.start(), nameServer.stop(0)]));
    expect(clock.timerCount).toBe(0);
  });
});
