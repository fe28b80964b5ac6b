import type { ClientOptions, PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Inbox } from '../client/cluster.js';
import { numbered, type SharingScene, textOf } from '../client/message-sharing.suite.js';

/** The processes of two versions of a service. Each call is noted as `<body> at <name>`. */
export class Versions {
  readonly calls = new Inbox<string>();

  constructor(private readonly scene: SharingScene) {}

  /** The names decide which member gets the first queue. */
  start(name: string, tags: string, options: Partial<PushConsumerOptions> = {}, client: Partial<ClientOptions> = {}) {
    const onMessage = (message: ReceivedMessage) => this.calls.add(`${textOf(message)} at ${name}`);
    const subscriptions = new Map([[this.scene.name, tags]]);
    return this.scene.member(
      { loadBalancing: 'queue', subscriptions, onMessage, ...options },
      { instanceName: `${name}-${this.scene.name}`, ...client },
    );
  }

  /** Resolves when each of the bodies has reached the member. */
  async reached(bodies: readonly string[], name: string): Promise<void> {
    const missing = () => Promise.resolve(bodies.filter((body) => !this.calls.items.includes(`${body} at ${name}`)));
    await eventually(`the messages reach ${name}`, missing, (left) => left.length === 0, { timeoutMs: 60_000 });
  }
}

type Member = Awaited<ReturnType<Versions['start']>>;

export const met = (...members: Member[]) => eventually(() => members.every(({ conflictingMember }) => conflictingMember !== undefined));

const owns = (member: Member, topic: string, count: number) =>
  eventually(() => member.figures().filter(({ queue }) => queue.topic === topic).length === count);

const switchesLoadBalancing = (orderly: boolean) => async (scene: SharingScene) => {
  const versions = new Versions(scene);
  const round = async (prefix: string, tags: string, name: string) => {
    await scene.send(numbered(8, prefix), { tags });
    await versions.reached(numbered(8, prefix), name);
  };
  const old = await versions.start('a', 'legacy', { orderly });
  const next = await versions.start('b', 'refunded', { orderly, loadBalancing: 'message' });
  await Promise.all([met(old, next), owns(old, scene.name, 2), owns(next, scene.name, 2)]);
  await round('mixed-legacy', 'legacy', 'a');
  await round('mixed-refund', 'refunded', 'b');
  expect(versions.calls.items).toHaveLength(16);
  await old.shutdown();
  await owns(next, scene.name, 0);
  await round('popped', 'refunded', 'b');
  await met(await versions.start('c', 'legacy', { orderly }), next);
  await round('back-legacy', 'legacy', 'c');
  await round('back-refund', 'refunded', 'b');
};

async function retriesBesideOrderedMember(scene: SharingScene): Promise<void> {
  const versions = new Versions(scene);
  const attempts = new Inbox<string>();
  const ordered = await versions.start('a', '*', { orderly: true, onMessage: (message) => attempts.add(`${textOf(message)} done`) });
  const unordered = await versions.start('b', '*', {
    onMessage: (message, { attempt }) =>
      attempt > 1 ? attempts.add(`${textOf(message)} done`) : { retry: true, delayMs: 700, reason: 'the carrier is busy' },
  });
  await Promise.all([owns(ordered, scene.name, 2), owns(unordered, scene.name, 2)]);
  await scene.send(numbered(4));
  await eventually(() => attempts.items.length >= 4);
  expect(await scene.deadLetters(0)).toEqual([]);
}

async function forwardsPastFailingKeys(scene: SharingScene): Promise<void> {
  const versions = new Versions(scene);
  const onMessage = (name: string) => (message: ReceivedMessage) =>
    textOf(message) === 'fails' ? { retry: true, delayMs: 30_000 } : versions.calls.add(`${textOf(message)} at ${name}`);
  const byKey = { orderly: true, orderBy: 'key' } as const;
  const old = await versions.start('a', 'paid', { ...byKey, onMessage: onMessage('a') });
  await met(old, await versions.start('b', 'refunded', { ...byKey, onMessage: onMessage('b') }));
  for (const [shardingKey, tags, next] of [
    ['own', 'paid', 'refunded'],
    ['forwarded', 'refunded', 'paid'],
  ] as const) {
    await scene.send(['fails'], { tags, shardingKey });
    await scene.send(['behind a failure'], { tags: next, shardingKey });
  }
  for (const tags of ['paid', 'refunded', 'paid']) await scene.send([tags], { tags, shardingKey: 'healthy' });
  expect(await versions.calls.until(3)).toEqual(['paid at a', 'refunded at b', 'paid at a']);
}

/** Scenes for our brokers and for Apache's, each with the number of its queues. */
export const mixedMembers: [title: string, queueCount: number, play: (scene: SharingScene) => Promise<void>][] = [
  ['a deployment and its rollback change loadBalancing and a tag', 4, switchesLoadBalancing(false)],
  ['a deployment and its rollback change loadBalancing and a tag of an ordered listener', 4, switchesLoadBalancing(true)],
  ['an unordered member retries its messages beside an ordered one', 4, retriesBesideOrderedMember],
  ['a forwarded message waits only for its own key', 1, forwardsPastFailingKeys],
];

/** Keeps the heartbeats of a member from the brokers, as if it had not found them yet. @returns a function that ends this */
export function keepAway(scene: SharingScene, member: Member): () => Promise<void> {
  const { membership, clientId } = member['parts'];
  // The client sends the heartbeats, and does not use the consumer's `calls` for them.
  const calls = scene.clientWithId(clientId)['calls'];
  const heartbeat = calls.heartbeat.bind(calls);
  let withheldCount = 0;
  calls.heartbeat = () => {
    withheldCount += 1;
    return Promise.reject(new Error('the broker has not been found yet'));
  };
  return () => {
    expect(withheldCount).toBeGreaterThan(0);
    calls.heartbeat = heartbeat;
    return membership.announce();
  };
}
