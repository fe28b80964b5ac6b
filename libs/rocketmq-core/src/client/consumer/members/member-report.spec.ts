import { retryLimitIn } from './member-report.js';

const ours = { maxReconsumeTimes: '-1', PROP_CONSUME_TYPE: 'CONSUME_PASSIVELY' };
const java = { ...ours, consumeThreadMin: '20' };
const ordered = { PROP_CONSUMEORDERLY: 'true' };

it.each([
  ['our consumer with a limit', 1, { ...ours, maxReconsumeTimes: '1' }],
  ['our consumer', 'group', ours],
  ['our ordered consumer', 16, { ...ours, ...ordered }],
  ['a broadcasting consumer', 0, { ...ours, messageModel: 'BROADCASTING' }],
  ["Java's consumer", 16, java],
  ["Java's ordered consumer", 0x7fff_ffff, { ...java, ...ordered }],
  ["Java's popping consumer", undefined, { ...java, clientRebalance: 'false' }],
  ['a consumer that reports no limit', undefined, ordered],
])('gives %s the retry limit %s', (_, limit, properties) => {
  expect(retryLimitIn(new Map(Object.entries(properties)))).toBe(limit);
});
