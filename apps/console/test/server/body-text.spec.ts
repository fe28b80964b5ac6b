import type { ApiClient } from './api-client.js';
import { ConsoleFixture } from './console-fixture.js';

const topic = 'orders';
let fixture: ConsoleFixture;
let api: ApiClient;

beforeEach(async () => {
  fixture = await ConsoleFixture.start(['broker-a']);
  api = await fixture.open();
  await api.call('POST topic', { topic, readQueueNums: 1, writeQueueNums: 1 });
});
afterEach(() => fixture.stop());

it.each([
  ['with the replacement character', Buffer.from('a\uFFFDb'), false],
  ['whose preview ends inside a character', Buffer.from('订'.repeat(100)), false],
  ['with a zero byte', Buffer.from('a\0b'), true],
  ['with invalid UTF-8 behind its preview', Buffer.from(`${'a'.repeat(300)}\xff`, 'latin1'), true],
])('judges a body %s alike in the list, the details and the export', async (_, body, isBinary) => {
  const producer = (await fixture.cluster.client()).producer({ group: 'shop' });
  await producer.start();
  await producer.send({ topic, body });
  const { messages } = await fixture.until(
    () => api.call('GET messages', { topic }),
    (page) => page.messages.length > 0,
  );
  expect(messages).toMatchObject([{ isBinary }]);
  expect(await api.call('GET message', messages[0]?.place)).toMatchObject({ isBinary });
  const encoding = isBinary ? 'base64' : 'utf8';
  expect(await api.call('GET messages.csv', { topic })).toContain(`"${encoding}","${body.toString(encoding)}"`);
});
