import type { ClientInstance, ResetOptions } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';

/**
 * A topic with two queues of four messages, of which the last two of each are stored at `to` or later. The group has consumed only queue 0.
 * @param gapMs a broker of 4.x finds the message that is nearest to a time, so the earlier messages must lie further from it than the later ones
 */
export async function laggingGroup(client: ClientInstance, name: string, gapMs = 0) {
  const { topics, groups, offsets } = client.admin();
  await topics.createOrUpdate({ topic: name, readQueueNums: 2, writeQueueNums: 2 });
  await groups.createOrUpdate({ groupName: name });
  const route = await eventually('the route', () => topics.route(name), Boolean);
  const queueAt = (queueId: number) => ({ topic: name, brokerName: route!.brokerDatas[0]!.brokerName, queueId });
  const queues = [queueAt(0), queueAt(1)] as const;
  const producer = client.producer({ group: `${name}-producer` });
  await producer.start();
  const sendToEach = async () => {
    for (const queue of [...queues, ...queues]) await producer.send({ topic: name, body: 'x' }, { queue });
  };
  await sendToEach();
  const sentMs = Date.now();
  await eventually(() => Date.now() > sentMs + gapMs);
  const to = Date.now();
  await sendToEach();
  await eventually(async () => (await offsets.max(queues[1])) === 4);
  await offsets.commit(name, queues[0], 4);
  await offsets.commit(name, queues[1], 1);
  const positions = () => Promise.all(queues.map((queue) => offsets.consumerOffset(name, queue)));
  return { to, queues, positions, producer };
}

/** The directions of a reset, which every kind of broker must keep. */
export function resetDirectionSuite(clientOf: () => ClientInstance, prefix: string, gapMs = 0): void {
  it('refuses a reset that would repeat and skip messages, and changes nothing', async () => {
    const [name, { offsets }] = [`${prefix}-mixed`, clientOf().admin()];
    const { to, positions } = await laggingGroup(clientOf(), name, gapMs);
    expect(await offsets.previewReset(name, name, { to })).toMatchObject({ repeated: 2, skipped: 1, needsDirection: true });
    const refusal = {
      name: 'InvalidInput',
      field: 'direction',
      message: expect.stringContaining('repeat 2 messages and skip 1') as unknown,
    };
    await expect(offsets.reset(name, name, { to })).rejects.toMatchObject(refusal);
    expect(await positions()).toEqual([4, 1]);
  });

  it.each<[string, ResetOptions, number[], object]>([
    ['backward', { direction: 'backward' }, [2, 1], { repeated: 2, skipped: 0 }],
    ['forward', { direction: 'forward' }, [4, 2], { repeated: 0, skipped: 1 }],
    ['both', { direction: 'both' }, [2, 2], { repeated: 2, skipped: 1 }],
    ['unforced', { force: false }, [2, 1], { repeated: 2, skipped: 0 }],
  ])('moves the queues as a %s reset has previewed', async (title, options, expected, counts) => {
    const [name, { offsets }] = [`${prefix}-${title}`, clientOf().admin()];
    const { to, positions } = await laggingGroup(clientOf(), name, gapMs);
    const items = expected.map((target) => ({ target }));
    expect(await offsets.previewReset(name, name, { to, ...options })).toMatchObject({ ...counts, items, needsDirection: false });
    const rows = await offsets.reset(name, name, { to, ...options });
    expect([rows.map(([, offset]) => offset).sort(), await positions()]).toEqual([expected.toSorted(), expected]);
  });

  it('needs no direction for a reset that only repeats, or only skips', async () => {
    const [name, { offsets }] = [`${prefix}-one-way`, clientOf().admin()];
    const { to, queues, positions } = await laggingGroup(clientOf(), name, gapMs);
    await offsets.commit(name, queues[1], 2);
    await offsets.reset(name, name, { to });
    expect(await positions()).toEqual([2, 2]);
    await offsets.commit(name, queues[0], 4);
    await offsets.reset(name, name, { to: Date.now() + 1000 });
    expect(await positions()).toEqual([4, 4]);
  });
}
