import { Logger } from '@nestjs/common';
import { RocketMQTesting } from './rocketmq-testing.js';

/** Makes every turn of the event loop take 3 ms, as on a busy machine. @returns a function that ends this */
function slowTurns(): () => void {
  const block = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3);
    next = setImmediate(block);
  };
  let next = setImmediate(block);
  return () => clearImmediate(next);
}

it('keeps the broker registered while the clock advances on a busy machine', async () => {
  const warnings: string[] = [];
  const note = (text: unknown) => void warnings.push(JSON.stringify(text));
  Logger.overrideLogger({ log: () => undefined, warn: note, error: note });
  const testing = await RocketMQTesting.start();
  await testing.advance(2_000_000).finally(slowTurns());
  await testing.stop();
  expect(warnings.filter((text) => text.includes('registration'))).toEqual([]);
});
