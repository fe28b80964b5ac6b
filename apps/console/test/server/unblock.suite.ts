import type { ClientInstance, PushConsumerOptions, ReceivedMessage } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import type { ApiClient } from './api-client.js';

type Mode = Pick<PushConsumerOptions, 'orderBy' | 'loadBalancing'>;

interface Bed {
  readonly client: ClientInstance;
  readonly api: ApiClient;
  readonly until: <T>(ask: () => Promise<T>, isExpected: (answer: T) => boolean) => Promise<T>;
}

const failure = (delayMs: number) => ({ retry: true, delayMs, reason: 'no account at postgres://shop:secret@db' }) as const;

/** Blocks the key `a` at its second message. @param fourthCall replaces the long pause after the third failure, and says whether that call succeeds */
async function block({ client, api, until }: Bed, group: string, mode: Mode, fourthCall?: () => Promise<boolean>) {
  await client.admin().topics.createOrUpdate({ topic: group, readQueueNums: 1, writeQueueNums: 1 });
  const producer = client.producer({ group });
  await producer.start();
  for (const body of ['a1', 'a2', 'b1', 'a3']) await producer.send({ topic: group, body }, { shardingKey: body[0] });
  const handled: string[] = [];
  let calls = 0;
  const onMessage = async ({ body }: ReceivedMessage) => {
    if (String(body) === 'a2' && (++calls < 4 || !(await fourthCall?.()))) return failure(calls < 3 || fourthCall ? 10 : 30_000);
    return void handled.push(String(body));
  };
  const subscriptions = new Map([[group, '*']]);
  const consumer = client.pushConsumer({
    ...mode,
    group,
    subscriptions,
    orderly: true,
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage,
  });
  await consumer.start();
  await eventually(() => calls >= (fourthCall ? 4 : 3));
  const { reported = [] } = await until(
    () => api.call('GET group', { group }),
    (detail) => detail.reported !== undefined,
  );
  const { messageId = '', offsetMessageId = '' } = reported[0] ?? {};
  const finish = async (letterCount: number) => {
    await eventually(() => handled.includes('a3') && handled.includes('b1'));
    await consumer.shutdown();
    await eventually(async () => (await client.admin().groups.lag(group, group)) === 0);
    const letters = await until(
      () => client.deadLetters().browse(group, {}),
      ({ items }) => items.length >= letterCount,
    );
    expect(letters.items.map(({ reason }) => reason?.split(':')[0])).toEqual(Array(letterCount).fill('moved by an operator'));
    return handled.toSorted();
  };
  return { reported, finish, unblock: () => api.call('POST group/unblock', { group, messageId, offsetMessageId }) };
}

export function unblockingTests(bed: () => Bed): void {
  it.each<[string, Mode]>([
    ['by-queue', {}],
    ['by-key', { orderBy: 'key' }],
    ['popped', { loadBalancing: 'message' }],
  ])('becomes one dead letter in the group %s, whose other messages are handled once', async (group, mode) => {
    const { reported, unblock, finish } = await block(bed(), group, mode);
    expect(reported).toMatchObject([{ kind: 'blocked', group, key: 'a', reason: 'no account at postgres://***@db' }]);
    expect(JSON.stringify(await bed().client.admin().members.ofGroup(group))).not.toContain('secret');
    expect(await Promise.allSettled([unblock(), unblock()])).toContainEqual(expect.objectContaining({ status: 'fulfilled' }));
    expect(await finish(1)).toEqual(['a1', 'a3', 'b1']);
    await expect(unblock()).rejects.toMatchObject({ code: 'not-found' });
  });

  it('is moved only if the call that is running fails', async () => {
    const handled = [true, false].map(async (succeeds) => {
      let end = (): void => undefined;
      const call = new Promise<boolean>((resolve) => (end = () => resolve(succeeds)));
      const { unblock, finish } = await block(bed(), `running-${succeeds}`, { orderBy: 'key' }, () => call);
      expect(await unblock()).toEqual({ isPending: true });
      end();
      return finish(succeeds ? 0 : 1);
    });
    expect(await Promise.all(handled)).toEqual([
      ['a1', 'a2', 'a3', 'b1'],
      ['a1', 'a3', 'b1'],
    ]);
  });
}
