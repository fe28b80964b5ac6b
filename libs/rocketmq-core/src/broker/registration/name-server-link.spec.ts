import { FakeClock } from '../../../testing/index.js';
import { OperationFailed } from '../../base/index.js';
import { RegisterBroker, UnregisterBroker, type Command } from '../../protocol/index.js';
import { silentLogger } from '../../runtime/index.js';
import { newTopicConfig } from '../tables/topic-table.js';
import { NameServerLink } from './name-server-link.js';

/** A name server that records registrations and answers as `answer` says. */
class Scripted {
  readonly received: string[] = [];
  answer: 'ok' | 'refuse' | 'down' | 'silent' = 'ok';

  invoke(_: string, command: Command, __: unknown, options: { body?: unknown; signal?: AbortSignal }): Promise<never> {
    const what = command.name === RegisterBroker.name ? (options.body as Buffer).toString() : command.name;
    this.received.push(what);
    if (this.answer === 'down') return Promise.reject(new OperationFailed('connection', 'down'));
    if (this.answer === 'silent') {
      return new Promise((_resolve, reject) =>
        options.signal?.addEventListener('abort', () => reject(new OperationFailed('aborted', 'aborted'))),
      );
    }
    return Promise.resolve({ code: this.answer === 'ok' ? 0 : 1, body: undefined } as never);
  }

  takeReceived(): string[] {
    return this.received.splice(0);
  }
}

const topic = (name: string) => newTopicConfig(name, 1);

function linkTo(client: Scripted, clock: FakeClock): NameServerLink {
  return new NameServerLink({
    address: 'ns:9876',
    client: client as never,
    identity: () => ({ clusterName: 'C', brokerName: 'b', address: 'a:1', haAddress: 'a:2' }) as never,
    encode: (topics) => [Buffer.from(topics === 'all' ? 'all' : topics.map(({ topicName }) => topicName).join('+'))],
    clock,
    logger: silentLogger,
    settings: { brokerId: 0, compressedRegister: false, registerNameServerPeriod: 30_000, registerBrokerTimeoutMills: 24_000 },
    onAnswer: () => undefined,
  });
}

async function started(client = new Scripted()) {
  const clock = new FakeClock();
  const link = linkTo(client, clock);
  const first = link.start();
  await clock.advance(0);
  await first;
  return { client, clock, link };
}

describe('NameServerLink', () => {
  it('sends all topics first, then changed ones, and all again once in a period', async () => {
    const { client, clock, link } = await started();
    expect(client.takeReceived()).toEqual(['all']);
    link.announce([topic('A'), topic('B')]);
    await link.announced();
    expect(client.takeReceived()).toEqual(['A+B']);
    await clock.advance(25_000);
    expect(client.takeReceived()).toEqual([]);
    await clock.advance(5000);
    expect(client.takeReceived()).toEqual(['all']);
    await link.stop();
  });

  it('sends all topics again after a failure, because a name server without the broker refuses single ones', async () => {
    const { client, clock, link } = await started();
    client.takeReceived();
    client.answer = 'refuse';
    link.announce([topic('A')]);
    await link.announced();
    expect(client.takeReceived()).toEqual(['A', 'all']);
    client.answer = 'ok';
    await clock.advance(5000);
    expect(client.takeReceived()).toEqual(['all']);
    await link.stop();
  });

  it('sends all topics again after a lost connection', async () => {
    const { client, clock, link } = await started();
    client.takeReceived();
    link.connectionLost();
    link.announce([topic('A')]);
    await clock.settle();
    expect(client.takeReceived()).toEqual(['all']);
    await link.stop();
  });

  it('repeats failed registrations after 0.2 s, 0.4 s, 0.8 s … and then every five seconds, and delays no caller', async () => {
    const client = new Scripted();
    client.answer = 'down';
    const { clock, link } = await started(client);
    await link.announced();
    expect(client.takeReceived()).toEqual(['all']);
    // At 0.2, 0.6, 1.4, 3.0 and 6.2 s.
    await clock.advance(6200);
    expect(client.takeReceived()).toEqual(['all', 'all', 'all', 'all', 'all']);
    await clock.advance(4999);
    expect(client.takeReceived()).toEqual([]);
    client.answer = 'ok';
    await clock.advance(1);
    expect(client.takeReceived()).toEqual(['all']);
    await link.stop();
    expect(client.takeReceived()).toEqual([UnregisterBroker.name]);
  });

  it('stops during a registration without an answer', async () => {
    const client = new Scripted();
    client.answer = 'silent';
    const clock = new FakeClock();
    const link = linkTo(client, clock);
    const first = link.start();
    await clock.advance(0);
    await link.stop();
    await first;
    expect(client.takeReceived()).toEqual(['all']);
    expect(clock.timerCount).toBe(0);
  });
});
