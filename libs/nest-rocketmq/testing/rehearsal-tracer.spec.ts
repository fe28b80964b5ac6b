import { jest } from '@jest/globals';
import { AsyncLocalStorage } from 'node:async_hooks';
import type { RocketMQContext } from '../src/index.js';
import { Call } from './rehearsal-call.js';
import { Tracer } from './rehearsal-tracer.js';

describe('Tracer', () => {
  afterEach(() => jest.restoreAllMocks());

  it('does not enable its storage again for a call that continues after the end of the run', async () => {
    const tracer = new Tracer();
    const call = new Call({ notice: () => 0 }, 'Billing.charge');
    const result = tracer.inCall(call, () => tracer.aroundMethod({ callState: {} } as RocketMQContext, () => Promise.resolve('charged')));
    tracer.end();
    const run = jest.spyOn(AsyncLocalStorage.prototype, 'run');
    expect(await result).toBe('charged');
    expect(run).not.toHaveBeenCalled();
  });
});
