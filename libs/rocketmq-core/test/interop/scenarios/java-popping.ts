import { popRetryTopic } from '../../../src/protocol/index.js';
import { eventually } from '../../../testing/eventually.js';
import type { Pair, Scenario } from './frame.js';
import { lagOf } from './lag.js';
import type { Seen } from './party.js';
import { Popper } from './popper.js';
import { patienceMs } from './short-settings.js';
import { keysOfSend, untilKeys } from './watched-list.js';

const onlyJava: readonly Pair[] = [{ from: 'java', to: 'java' }];
const isPopped = ({ properties }: Seen): boolean => 'POP_CK' in properties;

/** Java's push consumer with `clientRebalance=false`, which asks the broker whether to pull or to pop. */
export const javaPoppingScenarios: readonly Scenario[] = [
  {
    name: 'pops by tag, and gets a failed message again',
    pairs: onlyJava,
    async run(world) {
      const [topic, group] = [await world.topic('popped'), await world.group('poppers')];
      await world.admin.groups.setConsumeMode(group, topic, 'POP');
      const sent = await world.from.send({ topic, prefix: 'm', count: 6, tags: ['A', 'B'] });
      const consuming = await world.to.consume({ group, topic, expression: 'A', failTimes: 1, clientRebalance: false });
      // Java's first pause is 10 s.
      await consuming.until('each message twice', (seen) => seen.length >= 6);
      const deliveries = consuming.seen.map((one) => [one.key, one.reconsumeTimes, one.messageId, one.topic, one.tags, isPopped(one)]);
      const wanted = sent.filter((_, at) => at % 2 === 0);
      expect(deliveries.sort()).toEqual(wanted.flatMap(({ key, messageId }) => [0, 1].map((n) => [key, n, messageId, topic, 'A', true])));
      await lagOf(world, group, popRetryTopic(group, topic, 1), 0);
      await lagOf(world, group, topic, 0);
    },
  },
  {
    name: 'goes from pulling to popping and back while it runs, and skips nothing',
    pairs: onlyJava,
    async run(world) {
      const [topic, group] = [await world.topic('switched'), await world.group('switchers')];
      const consuming = await world.to.consume({ group, topic, clientRebalance: false });
      let count = 0;
      for (const mode of ['PULL', 'POP', 'PULL'] as const) {
        await world.admin.groups.setConsumeMode(group, topic, mode);
        const first = count;
        const isInMode = (one: Seen) => Number(one.key.slice('m-'.length)) >= first && isPopped(one) === (mode === 'POP');
        await eventually(
          `a message by ${mode}`,
          () => world.from.send({ topic, prefix: 'm', first: count++ }),
          () => consuming.seen.some(isInMode),
          { pauseMs: 200 },
        );
      }
      // A message that is popped during the switch stays invisible for a minute, and Apache takes more than another to pass it to the pull.
      await untilKeys(consuming, keysOfSend('m', count), world.target === 'apache' ? 2.5 * patienceMs : undefined);
      await lagOf(world, group, topic, 0);
    },
  },
  {
    name: 'pulls the retries that its group has left from popping',
    pairs: onlyJava,
    // At Apache's broker this takes more than a minute.
    targets: ['ours'],
    async run(world) {
      const popper = await Popper.start(world);
      const { consumerGroup: group, topic } = popper.names;
      await popper.send(0, { KEYS: 'failed' });
      await popper.change((await popper.pop()).handles[0], 1);
      await popper.untilEnd(0, 1, popRetryTopic(group, topic, 1));
      const consuming = await world.to.consume({ group, topic, clientRebalance: false });
      await consuming.until('the retry', (seen) => seen.some((one) => one.key === 'failed' && one.reconsumeTimes === 1 && !isPopped(one)));
    },
  },
];
