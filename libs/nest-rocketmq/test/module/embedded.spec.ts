import { jest } from '@jest/globals';
import { Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Broker } from 'rocketmq-core/broker';
import { encodeFrame, GetBrokerClusterInfo, RegisterBroker, type Frame } from 'rocketmq-core/internal/protocol';
import { FakeClock, freeListenPort, ScriptedPeer } from 'rocketmq-core/internal/testing';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator, RocketMQHealthModule } from '../../src/health/index.js';
import { RocketMQModule } from '../../src/index.js';
import { VirtualClock } from '../../testing/virtual-clock.js';

const portOf = (address: string) => Number(address.slice(address.lastIndexOf(':') + 1));

/** A client that gets an answer and does not close its side of the connection. */
async function clingingClient(address: string): Promise<ScriptedPeer> {
  const peer = await ScriptedPeer.clingTo(portOf(address));
  const request: Frame = {
    code: GetBrokerClusterInfo.code,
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

describe('EmbeddedRocketMQ', () => {
  beforeAll(() => {
    Logger.overrideLogger(false);
  });

  it('finishes its start only when the broker has registered, although the name server takes several seconds', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'rocketmq-embedded-'));
    const clock = new VirtualClock();
    const received: number[] = [];
    const advances: Promise<void>[] = [];
    const before = ({ frame }: { readonly frame: Frame }) => {
      // Each of these calls moves the clock at once, so that the time passes before the name server responds.
      if (received.push(frame.code) === 1) for (let seconds = 0; seconds < 5; seconds += 1) advances.push(clock.advance(1000));
    };

    const embedded = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, clock, requestHook: { before } });
    const beforeStart = [...received];
    await Promise.all(advances);
    await embedded.onApplicationShutdown();
    await rm(dataDir, { recursive: true });

    expect(beforeStart).toContain(RegisterBroker.code);
  });

  it('starts although its broker is configured with another name server that is not running', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'rocketmq-embedded-'));
    const broker = { namesrvAddr: `127.0.0.1:${await freeListenPort()}` };

    const embedded = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, broker });
    const health = embedded.health();
    await embedded.onApplicationShutdown();
    await rm(dataDir, { recursive: true });

    expect(health).toEqual({ status: 'up' });
  });

  it('stops its two servers within one deadline, although no client closes its connection', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'rocketmq-embedded-'));
    const clock = new FakeClock();
    const embedded = await clock.until(EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, stopTimeoutMs: 2000, clock }));
    const [ofNameServer, ofBroker] = [await clingingClient(embedded.namesrvAddr), await clingingClient(embedded.brokerAddr)];
    const stopped = embedded.onApplicationShutdown();
    await clock.until(ofBroker.left);
    await clock.advance(2000);
    await clock.until(stopped);
    await ofNameServer.left;
    expect(clock.monotonic()).toBe(2000);
    ofNameServer.close();
    ofBroker.close();
    await rm(dataDir, { recursive: true });
  });

  it('tells the application and its health when the disk has failed the broker', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'rocketmq-embedded-'));
    const listening = jest.spyOn(Broker.prototype, 'onFailure');
    const reasons: string[] = [];
    @Module({
      imports: [
        EmbeddedRocketMQModule.forRoot({ dataDir, namesrvPort: 0, brokerPort: 0, onFailure: (reason) => reasons.push(reason) }),
        RocketMQModule.forRootAsync({
          inject: [EmbeddedRocketMQ],
          useFactory: ({ namesrvAddr }: EmbeddedRocketMQ) => ({ namesrvAddr }),
        }),
        RocketMQHealthModule.register(),
      ],
    })
    class Application {}
    const app = await NestFactory.createApplicationContext(Application, { logger: false, abortOnError: false });
    const indicator = app.get(RocketMQHealthIndicator);
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'up' } });

    jest.spyOn(app.get(EmbeddedRocketMQ), 'health').mockReturnValue({ status: 'down', reason: 'the store has failed: EIO' });
    for (const [listener] of listening.mock.calls) listener('EIO');
    expect(reasons).toEqual(['EIO']);
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'down', state: 'connected', error: 'the store has failed: EIO' } });
    await app.close();
    await rm(dataDir, { recursive: true });
  });
});
