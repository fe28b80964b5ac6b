import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { DeadLetterListener, defineTopics, MessageAttempt, payloadOf, Reject, Retry, RocketMQListener } from '../../src/index.js';
import { Arrivals } from '../kit/listening.js';
import { PatternApps, SOON } from '../kit/pattern-apps.js';

const apps = new PatternApps();

it.each([
  ['dev%books', 'library', 'queue'],
  ['dev%films', 'cinema', 'message'],
  ['dev%songs', 'dev%radio', 'queue'],
] as const)('delivers the retries and dead letters of %s to the group %s, which is balanced by %s', async (topic, group, loadBalancing) => {
  const { typed } = defineTopics({ typed: { topic, payload: payloadOf<number>() } });
  const seen = new Arrivals<number | string>();
  @Injectable()
  class Listeners {
    @RocketMQListener({ topic, group, loadBalancing, consumeFrom: 'first' })
    take(@MessageAttempt() attempt: number) {
      seen.add(attempt);
      return attempt === 1 ? Retry(SOON) : Reject();
    }
    @DeadLetterListener(typed, { of: group })
    report() {
      seen.add('dead letter');
    }
  }
  const { template } = await apps.started({ providers: [Listeners] }, { client: { namespace: 'dev' } });
  await template.send(typed, 1);
  expect(await seen.atLeast(3)).toEqual([1, 2, 'dead letter']);
});
