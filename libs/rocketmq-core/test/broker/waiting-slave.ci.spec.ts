import { A, B, masters, network, NS1, NS2, scheduler, startBroker, startNameServers } from './named-brokers.js';
import { consume, send, startClient } from './named-clients.js';

beforeEach(startNameServers);

describe('a promoted slave that waits for its name', () => {
  async function promote(beforeStart?: () => void) {
    const old = await startBroker(A, { haAllowedAddresses: B });
    const slave = await startBroker(B, { brokerRole: 'SLAVE', brokerId: 1 });
    const sent = await scheduler.until(send('early', 2));
    await scheduler.advance(5000);
    await scheduler.until(slave.broker.stop(1000));
    beforeStart?.();
    return { old, sent, next: await startBroker(B, { brokerId: 1 }, slave.files) };
  }

  async function consumeAll(): Promise<string[]> {
    const received: string[] = [];
    const consumer = await scheduler.until(consume(received));
    await scheduler.advance(2000);
    await scheduler.until(consumer.shutdown(1000));
    return received;
  }

  it.each(['stops', 'is killed'])('takes over with every acknowledged message when the master %s', async (how) => {
    const { old, sent } = await promote();
    await scheduler.advance(2000);
    sent.push(...(await scheduler.until(send('order', 20))));
    if (how === 'stops') await scheduler.until(old.broker.stop(1000));
    else await scheduler.advance(100).then(() => network.kill(A, old.clock));
    await scheduler.advance(2000);
    expect([await masters(), await consumeAll()]).toEqual([[B, B], sent]);
  });

  it('has every message if the master is killed right after it has acknowledged a burst', async () => {
    const { old, sent } = await promote();
    await scheduler.advance(2000);
    // On the master's machine, so that acknowledgements arrive without latency.
    const sender = await scheduler.until(startClient([], A));
    const producer = sender.producer({ group: 'P' });
    const burst = async () => {
      await producer.start();
      for (const body of Array.from({ length: 10 }, (_, at) => `order ${at}`)) {
        await producer.send({ topic: 'T', body });
        sent.push(body);
      }
      network.kill(A, old.clock);
    };
    await scheduler.until(burst());
    await scheduler.advance(2000);
    await scheduler.until(sender.shutdown(1000));
    expect([await masters(), await consumeAll()]).toEqual([[B, B], sent]);
  });

  it('takes over from a master that stops before it has connected', async () => {
    const { old, sent } = await promote();
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(2000);
    expect([await masters(), await consumeAll()]).toEqual([[B, B], sent]);
  });

  it('goes on copying if it learns of the master only after its start', async () => {
    const { old, sent } = await promote(() => [NS1, NS2].forEach((host) => network.cut(B, host)));
    network.heal();
    await scheduler.advance(10_000);
    sent.push(...(await scheduler.until(send('order', 20))));
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(2000);
    expect([await masters(), await consumeAll()]).toEqual([[B, B], sent]);
  });

  it.each([0, 30_000])('leaves the name to a master that stops %d ms after it has lost contact', async (afterMs) => {
    const { old, next, sent } = await promote();
    await scheduler.advance(2000);
    network.cut(A, B);
    sent.push(...(await scheduler.until(send('order', 20))));
    await scheduler.advance(afterMs);
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(40_000);
    expect(next.broker.readiness()).toEqual({ status: 'down', reason: expect.stringContaining('start that master again') as unknown });
    await startBroker(A, {}, old.files);
    expect([await masters(), await consumeAll()]).toEqual([[A, A], sent]);
  });

  it('takes over from a master that has left unseen when it is restarted', async () => {
    const { old, next } = await promote();
    network.cut(A, B);
    await scheduler.advance(30_000);
    await scheduler.until(Promise.all([old.broker.stop(1000), next.broker.stop(1000)]));
    await startBroker(B, {}, next.files);
    await scheduler.advance(1000);
    expect(await masters()).toEqual([B, B]);
  });

  it('says what to do while its master is silent, and takes over when it is restarted', async () => {
    const { old, next, sent } = await promote();
    await scheduler.advance(2000);
    old.clock.pause();
    await scheduler.advance(10_000);
    expect(next.broker.readiness()).toEqual({ status: 'down', reason: expect.stringContaining('then restart this broker') as unknown });
    expect(next.warnings.filter((text) => text.includes('does not take over'))).toHaveLength(1);
    await scheduler.until(next.broker.stop(1000));
    await startBroker(B, {}, next.files);
    await scheduler.advance(10_000);
    expect([await masters(), await consumeAll()]).toEqual([[B, B], sent]);
  });

  it('says that it would not take over while it cannot copy', async () => {
    const { old, next } = await promote();
    await scheduler.until(Promise.all([old.broker.stop(1000), next.broker.stop(1000)]));
    await startBroker(A, { haAllowedAddresses: NS1 }, old.files);
    await scheduler.until(send('order', 20));
    const { broker } = await startBroker(B, {}, next.files);
    await scheduler.advance(10_000);
    expect(broker.readiness()).toEqual({ status: 'down', reason: expect.stringContaining('keep that master running') as unknown });
  });

  it('stays healthy and keeps its address while it takes over', async () => {
    const { old, next } = await promote();
    const seen = new Set<string>();
    const stopped = old.broker.stop(1000);
    await scheduler.advance(2000, () => !seen.add(`${next.broker.health().status} at ${next.broker.address}`));
    await stopped;
    expect([[...seen], await masters()]).toEqual([[`up at ${B}:10911`], [B, B]]);
  });

  it.each([0, 100, 200])('can be stopped %d ms after its master', async (afterMs) => {
    const { old, next } = await promote();
    await scheduler.advance(2000);
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(afterMs);
    await scheduler.until(next.broker.stop(1000));
    await scheduler.advance(2000);
    expect([next.broker.health().status, await masters()]).toEqual(['down', [undefined, undefined]]);
  });
});
