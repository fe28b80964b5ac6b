import { Ack } from '../../listener/outcome.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { StreamedResponse } from './streamed-response.js';

describe('a response whose value has not reached its requester', () => {
  it('sends an error, and ends without waiting for that requester again', async () => {
    const errors: unknown[] = [];
    const response = new StreamedResponse({ callState: {} } as RocketMQContext, {
      encode: () => () => Promise.resolve({ error: new Error('no response'), isInvalid: false }),
      sendJson: (json) => new Promise(() => errors.push(json)),
    });
    await response.end({ outcome: Ack, value: 1 });
    expect(errors).toEqual([{ status: 'error', message: 'failed to deliver part of the response' }]);
  });
});
