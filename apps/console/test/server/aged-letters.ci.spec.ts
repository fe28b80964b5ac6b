import { SystemClock } from 'rocketmq-core/internal/runtime';
import { Inbox } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import type { Input } from '../../src/api/index.js';
import { runLine } from '../cli/terminal.js';
import type { ApiClient } from './api-client.js';
import { ConsoleFixture } from './console-fixture.js';

const topic = 'orders';
const group = 'billing';

let fixture: ConsoleFixture;
let api: ApiClient;
let resent: Inbox<string>;

beforeEach(async () => {
  fixture = await ConsoleFixture.start(['broker-a']);
  api = await fixture.open();
  resent = new Inbox();
  await api.call('POST topic', { topic, readQueueNums: 1, writeQueueNums: 1 });
  const consumer = (await fixture.cluster.client()).pushConsumer({
    group,
    subscriptions: new Map([[topic, '*']]),
    onMessage: ({ body, properties }) => (properties.has('redrivenFrom') ? resent.add(body.toString()) : { deadLetter: true }),
  });
  const clock = new SystemClock();
  clock.now = () => Date.now() - 2 * 86_400_000;
  const producer = (await fixture.cluster.client({ clock })).producer({ group: 'shop' });
  await Promise.all([consumer.start(), producer.start()]);
  await producer.send({ topic, body: 'old' });
  await fixture.until(
    () => api.call('GET dead-letter-groups'),
    ({ groups }) => groups[0]?.pending === 1,
  );
});
afterEach(() => fixture.stop());

describe('a dead letter that is more than a day old', () => {
  it('goes to its topic only if the job of the console has allowAged', async () => {
    const resend = async (request: Omit<Input<'POST resend'>, 'group'>) => {
      await api.call('POST resend', { group, to: 'topic', ...request });
      const list = () => api.call('GET resends');
      return (await fixture.until(list, ({ jobs }) => jobs[0]?.state !== 'running')).jobs[0];
    };
    expect(await resend({ dryRun: true })).toMatchObject({ state: 'done', aged: 1 });
    expect(await resend({})).toMatchObject({ state: 'failed', resent: 0, failure: { field: 'allowAged' } });
    expect(await resend({ allowAged: true })).toMatchObject({ state: 'done', resent: 1 });
    expect(await resent.until(1)).toEqual(['old']);
  });

  it('goes to its topic only if the command has --allowAged', async () => {
    const run = (more = '') => runLine(`dlq resend ${group} --to topic${more}`, { env: { NAMESRV_ADDR: fixture.cluster.namesrvAddr } });
    const advice = expect.stringContaining('--allowAged') as unknown;
    expect(await run(' --dryRun')).toMatchObject({ code: 0, stderr: advice });
    expect(await run()).toMatchObject({ code: 1, stderr: advice });
    expect(await run(' --allowAged')).toMatchObject({ code: 0 });
    expect(await resent.until(1)).toEqual(['old']);
  });
});
