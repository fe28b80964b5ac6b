import { CallRefused } from 'rocketmq-core/client';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import type { StartupMode } from '../rocketmq.options.js';
import { Startup } from './startup.js';

const refused = (code: number, remark: string) => new CallRefused('GET_ROUTEINFO_BY_TOPIC', 'the name server', { code, remark });

/** Starts with these failures, one for each attempt. @returns the number of attempts */
async function attemptsWith(failures: Error[], mode: StartupMode = 'retry'): Promise<number> {
  let attempts = 0;
  let end: () => void = () => undefined;
  // In the background, `run` does not wait for the attempts.
  const ended = new Promise<void>((resolve) => (end = resolve));
  const startup = new Startup({
    mode,
    timeoutMs: 60_000,
    clock: new SystemClock(),
    onRetry: () => undefined,
    onTimeout: () => undefined,
    onBackgroundFailure: () => end(),
  });
  await startup
    .run(() => {
      attempts += 1;
      const failure = failures.shift();
      if (failure !== undefined) return Promise.reject(failure);
      end();
      return Promise.resolve();
    })
    .catch(() => end());
  await ended;
  return attempts;
}

describe('Startup with mode retry', () => {
  it('tries again while a name server is not ready', async () => {
    expect(await attemptsWith([refused(1, 'name server not ready')])).toBe(2);
  });

  it('ends with the first refusal that a later attempt would meet again', async () => {
    expect(await attemptsWith([refused(16, 'no permission')])).toBe(1);
  });
});

describe('Startup with mode background', () => {
  it('tries again until an administrator has given the permission', async () => {
    expect(await attemptsWith([refused(16, 'no permission')], 'background')).toBe(2);
  });

  it('ends with another refusal', async () => {
    expect(await attemptsWith([refused(13, 'the message is illegal')], 'background')).toBe(1);
  });
});
