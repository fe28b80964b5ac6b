import { expect, it } from '@jest/globals';
import { withoutUpgradeStep } from './upgrade-steps.mjs';

const CHANGELOG = `# Changelog

## 2.0.0, unreleased

### Before you upgrade

- Set \`flushDiskType=ASYNC_FLUSH\` or pass \`--count\` to keep the former behaviour, and replace \`template.sendOrderly\` with \`template.send\`. Check the retries.

<!-- breaks: flushDiskType, broker.config.flushDiskType, commands.tail.--count.default,
RocketMQTemplate.sendOrderly, retries -->

### Other changes

- \`pullBatchSize\` is larger. <!-- breaks: push.pullBatchSize -->

## 1.0.0, unreleased

### Before you upgrade

- Set \`listenPort\`. <!-- breaks: listenPort -->
`;
const remaining = (change) => withoutUpgradeStep([change], CHANGELOG, '1.0.0');

it.each([
  'flushDiskType=ASYNC_FLUSH',
  'broker.config.flushDiskType was "ASYNC_FLUSH" and is "SYNC_FLUSH"',
  'commands.tail.--count.default was "10" and is "20"',
  'RocketMQTemplate.sendOrderly is gone (nest-rocketmq)',
])('accepts a change that an upgrade step announces: %s', (change) => expect(remaining(change)).toEqual([]));

it.each([
  ['only another section names it', 'push.pullBatchSize was "32" and is "64"'],
  ['only the steps of the release itself name it', 'listenPort=10911'],
  ['a step has it as an ordinary word', 'retries was 2 and is 3'],
  ['a step names only its owner', 'template.send(options).timeoutMs is gone'],
  ['a step names it as a replacement', 'RocketMQTemplate.send is gone (nest-rocketmq)'],
  ['a step concerns the same name of another owner', 'commands.export.--count.default was "10" and is "20"'],
  ['a step has a longer name', 'flushDisk=true'],
])('refuses a change if %s', (_reason, change) => expect(remaining(change)).toEqual([change]));
