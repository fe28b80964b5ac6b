// What each published client does with a Nest application, at our servers and at Apache's.
import type { ReceivedMessage } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { clients, type Kind, type PublishedClient } from './driver.js';
import { Stage, type StartServers } from './stage.js';

interface Scene {
  readonly title: string;
  /** Of its topic. */
  readonly kind: Kind;
  readonly play: (stage: Stage, client: PublishedClient, topic: string) => Promise<void>;
}

const TIMEOUT_MS = 480_000;
const ten = Array.from({ length: 10 }, (_, at) => String(at));
const linesOf = (bodies: readonly string[], tag: string) => bodies.map((body) => `${body} ${tag} key 红`);
const lineOf = ({ body, tags, keys, properties }: ReceivedMessage) => `${String(body)} ${tags} ${keys.join()} ${properties.get('colour')}`;

interface Exchange {
  readonly sent: readonly string[];
  /** Default: what was sent. */
  readonly delivered?: readonly string[];
  /** Shows that the broker has treated a message as one of its kind. */
  readonly holds?: (message: ReceivedMessage) => boolean;
}

/** The client sends with the tag A and Nest with the tag B. Both receive all. */
function exchange(title: string, kind: Kind, { sent, delivered = sent, holds = () => true }: Exchange): Scene {
  const expected = [...linesOf(delivered, 'A'), ...linesOf(delivered, 'B')];
  const tagOf = (line: string) => line.split(' ')[1] ?? '';
  const sorted = (lines: string[]) => (kind === 'FIFO' ? lines.toSorted((a, b) => tagOf(a).localeCompare(tagOf(b))) : lines.toSorted());
  async function play(stage: Stage, client: PublishedClient, topic: string) {
    const driver = stage.driver(client);
    await driver.send(topic, kind, ...sent);
    await stage.send(`${topic}:B`, kind, ...sent);
    const atNest = await stage.listen(topic, kind === 'FIFO');
    await driver.consume(topic, kind === 'FIFO' ? kind : 'TAG');
    expect(sorted(await driver.received(topic, expected.length))).toEqual(sorted(expected));
    await eventually(() => atNest.length >= expected.length);
    expect(sorted(atNest.map(lineOf))).toEqual(sorted(expected));
    expect(atNest.filter((message) => !holds(message))).toEqual([]);
    if (sent.includes('fail-always')) for (const group of [topic, `nest-${topic}`]) await stage.untilDeadLetters(group, 2);
  }
  return { title, kind, play };
}

function redeployment(mode: 'TAG' | 'SQL', before: string, after: string): Scene {
  async function play(stage: Stage, client: PublishedClient, topic: string) {
    const [old, current] = [stage.driver(client, `old ${mode}`), stage.driver(client)];
    await stage.send(`${topic}:A`, 'NORMAL', 'before');
    await old.consume(topic, mode, before);
    await old.received(topic, 1);
    await current.consume(topic, mode, after);
    await stage.untilMembers(client, topic, 2);
    await old.leave();
    await old.kill();
    await stage.untilMembers(client, topic, 1);
    if (client.isRemoting === true && stage.servers.keepsFormerFilter === true) await stage.untilFilter(topic, after);
    await stage.send(`${topic}:C`, 'NORMAL', 'unwanted');
    await stage.send(`${topic}:B`, 'NORMAL', ...ten);
    // The first message may come again when its queue moves.
    const later = () => [...new Set(current.after(topic))].filter((line) => !line.startsWith('before'));
    await current.until(() => later().length >= ten.length);
    expect(later().sort()).toEqual(linesOf(ten, 'B'));
  }
  return { title: `a rolling deployment with a new ${mode} filter`, kind: 'NORMAL', play };
}

const scenes: readonly Scene[] = [
  exchange('transactions, with a check', 'TRANSACTION', { sent: ['rollback', 'commit', 'checked'], delivered: ['commit', 'checked'] }),
  exchange('retries and dead letters', 'NORMAL', {
    sent: ['fail-once', 'fail-always'],
    delivered: ['fail-once', 'fail-once', 'fail-always', 'fail-always'],
  }),
  redeployment('TAG', 'A', 'A||B'),
  redeployment('SQL', "TAGS='A'", "TAGS<>'C'"),
  // Remoting clients compress the long one.
  exchange('normal messages', 'NORMAL', { sent: ['你好', 'x'.repeat(5000)] }),
  exchange('ordered messages', 'FIFO', { sent: ten }),
  exchange('delayed messages', 'DELAY', { sent: ['later'], holds: ({ properties }) => properties.has('REAL_TOPIC') }),
  exchange('priority messages', 'PRIORITY', { sent: ['urgent'], holds: ({ tags, queue }) => tags === 'B' || queue.queueId === 1 }),
  {
    title: 'a topic that its user may not use',
    kind: 'NORMAL',
    async play(stage, client, topic) {
      const driver = stage.driver(client);
      await driver.send(topic, 'NORMAL', 'allowed');
      await stage.create(`closed-${topic}`, 'NORMAL');
      // Two SDKs hide the reason.
      await expect(driver.send(`closed-${topic}`, 'NORMAL', 'forbidden')).rejects.toThrow(/permission|failed to fetch topic/i);
    },
  },
];

/** Its producer and its consumer have to find the broker again. @returns the part after the restart */
async function beforeRestart(stage: Stage, client: PublishedClient): Promise<() => Promise<void>> {
  const [driver, topic] = [stage.driver(client), `open-${client.name}-restart`];
  await stage.create(topic, 'NORMAL');
  await driver.send(topic, 'NORMAL', 'before');
  await driver.consume(topic);
  await driver.received(topic, 1);
  const atNest = await stage.listen(topic);
  return async () => {
    for (const send of [() => driver.send(topic, 'NORMAL', 'after'), () => stage.send(`${topic}:B`, 'NORMAL', 'after')])
      await eventually('a send after the restart', send, () => true, { pauseMs: 500 });
    await driver.until(() => driver.after(topic).includes('after B key 红'));
    await eventually(() => atNest.map(lineOf).includes('after A key 红'));
  };
}

export function playScenes(startServers: StartServers): void {
  const stage = new Stage();
  beforeAll(() => stage.start(startServers), TIMEOUT_MS);
  afterAll(() => stage.stop());

  describe('with a Nest application', () => {
    for (const [at, { title, kind, play }] of scenes.entries()) {
      const playWith = async (client: PublishedClient) => {
        const topic = `open-${client.name}-${at}`;
        await stage.create(topic, kind);
        await play(stage, client, topic);
      };
      it.concurrent.each(clients.filter(({ lacks }) => lacks !== kind))(`$name: ${title}`, playWith, TIMEOUT_MS);
    }
  });

  describe('after a restart of the broker', () => {
    let continuations: (() => Promise<void>)[];
    beforeAll(async () => {
      continuations = await Promise.all(clients.map((client) => beforeRestart(stage, client)));
      await stage.servers.restartBroker();
    }, TIMEOUT_MS);

    it.concurrent.each(clients)('$name: sends and receives again', async (client) => continuations[clients.indexOf(client)]?.());
  });
}
