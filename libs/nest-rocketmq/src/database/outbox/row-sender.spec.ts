import { FakeClock } from 'rocketmq-core/internal/testing';
import { RetryPolicy } from './retry-policy.js';
import { RowSender, type RelayedMessage, type RelayTransport } from './row-sender.js';

it('sends consecutive rows of one topic in one request, and keeps a row that suits no batch in its place', async () => {
  const clock = new FakeClock();
  const requests: string[] = [];
  const sendTogether = (run: readonly RelayedMessage[]) =>
    Promise.resolve(requests.push(run.map(({ message }) => String(message.body)).join()));
  const transport: RelayTransport = {
    send: (one) => sendTogether([one]),
    sendTogether,
    canBatch: ({ message }) => String(message.body) !== 'b5',
  };
  const rows = ['a1', 'a2', 'b3', 'b4', 'b5', 'b6', 'b7'].map((id) => ({
    message: { id, topic: id.charAt(0), body: Buffer.from(id), orderingKey: 'k', attributes: {} },
  }));
  const sender = new RowSender(
    transport,
    new RetryPolicy(clock, { log: () => undefined }, { backoffMs: 1000, backoffMaxMs: 60_000 }),
    clock,
    undefined,
  );
  await sender.sendInOrder(rows, { begin: () => true, end: () => true });
  expect(requests).toEqual(['a1,a2', 'b3,b4', 'b5', 'b6,b7']);
});
