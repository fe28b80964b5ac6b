import { SendFailed } from 'rocketmq-core/client';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { RetryPolicy } from './retry-policy.js';

it.each([
  ['UNSPECIFIED', 'retry'],
  ['FIFO', 'rejected'],
])("judges a message for which Apache's proxy expects the type %s: %s", (type, kind) => {
  const policy = new RetryPolicy(new FakeClock(), { log: () => undefined }, { backoffMs: 1000, backoffMaxMs: 60_000 });
  const remark = `TopicMessageType validate failed, the expected type is ${type}, but actual type is NORMAL`;
  const refusal = new SendFailed(remark, { reason: 'refused', outcome: 'failed', attempts: 1, responseCode: 13 });
  const message = { id: 'a', topic: 'orders', body: Buffer.from('1'), orderingKey: 'k', attributes: {} };
  expect(policy.judge(message, refusal).kind).toBe(kind);
});
