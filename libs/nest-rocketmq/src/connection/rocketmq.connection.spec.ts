import { jest } from '@jest/globals';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { DRAIN_TIMEOUT_MS } from '../rocketmq.options.js';
import { RocketMQConnection } from './rocketmq.connection.js';

describe('RocketMQConnection', () => {
  it.each([
    ['the drain time of its options', 100, 100],
    ['the usual drain time', undefined, DRAIN_TIMEOUT_MS],
  ])('waits at its close no longer than %s', async (_what, drainTimeoutMs, expected) => {
    const connection = new RocketMQConnection('default', { namesrvAddr: '127.0.0.1:9876', ...(drainTimeoutMs && { drainTimeoutMs }) });
    const shutdown = jest.spyOn(connection.unwrap(), 'shutdown');
    await connection.close();
    expect(shutdown).toHaveBeenCalledWith(expected);
  });

  it.each([
    ['what is left', 10_000, 3000, 7000],
    ['a moment for the last requests', 10_000, 9999, 2000],
    ['never longer than the drain time', 100, 100, 100],
  ])('waits at its close, after its end has begun, %s', async (_what, drainTimeoutMs, passedMs, expected) => {
    const clock = new FakeClock();
    const connection = new RocketMQConnection('default', { namesrvAddr: '127.0.0.1:9876', drainTimeoutMs, client: { clock } });
    const shutdown = jest.spyOn(connection.unwrap(), 'shutdown');
    connection.beginEnd();
    await clock.advance(passedMs);
    expect(connection.drainTimeoutMs).toBe(drainTimeoutMs - passedMs);
    await clock.until(connection.close());
    expect(shutdown).toHaveBeenCalledWith(expected);
  });
});
