import { ConsoleFixture } from './console-fixture.js';

let fixture: ConsoleFixture;
afterAll(() => fixture.stop());

it('a topic has a rate once it gets messages', async () => {
  fixture = await ConsoleFixture.start(['broker-a']);
  const api = await fixture.open();
  for (const topic of ['busy', 'idle']) await api.call('POST topic', { topic, readQueueNums: 1, writeQueueNums: 1 });
  await api.call('POST message', { topic: 'busy', body: 'one' });
  await fixture.until(
    () => api.call('GET topic', { topic: 'busy' }),
    ({ inRate = 0 }) => inRate > 0,
  );
  expect(await api.call('GET topic', { topic: 'idle' })).toMatchObject({ inRate: 0 });
});
