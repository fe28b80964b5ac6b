import { CALL_MS, CALLS_AT_ONCE } from './consumer-group.js';
import type { Measurement, Pile } from './pile.js';

const NARROW = 4;
const WIDE = 16;
const REQUEST_CODE_NOT_SUPPORTED = 3;

const figure = (value: number) => Math.round(value).toLocaleString('en-US');

/** Piles up messages, then explains and measures one remedy after the other. @throws Error when a message is never handled */
export async function walkThroughRemedies(pile: Pile, print: (line: string) => void): Promise<void> {
  const { ledger } = pile;
  const report = ({ consumers, queues, busy, perSecond }: Measurement) => {
    const rest =
      ledger.waiting === 0 ? 'none left' : `${figure(ledger.waiting)} left, ${figure(ledger.waiting / perSecond)} s at this rate`;
    print(`   ${queues} queues, ${busy} of ${consumers} consumers working on the backlog: ${figure(perSecond)} messages/s; ${rest}`);
  };

  print(`Piling up ${figure(pile.size)} messages in ${pile.topic}.`);
  await pile.create(NARROW);

  print(`\n1. One consumer. It handles ${CALLS_AT_ONCE} messages concurrently, and each takes ${CALL_MS} ms to simulate a remote call.`);
  report(await pile.consume(1, 0.01));

  print('\n2. More consumers. The group shares the queues among them.');
  report(await pile.consume(NARROW, 0.04));

  print('\n3. More consumers than queues. Each queue has only one consumer, so the extra consumers are idle.');
  report(await pile.consume(WIDE, 0.04));

  print('\n4. More queues. They receive only new messages, so the backlog stays in the old queues.');
  const newer = Math.round(pile.size * 0.01);
  await pile.setQueues(WIDE);
  await pile.send(newer);
  const widened = await pile.consume(WIDE, 0.04);
  report(widened);
  print(`   ${figure(widened.newer)} of ${figure(newer)} new messages bypassed the backlog through the new queues`);

  print('\n5. A topic with more queues. The backlog is copied there, so all consumers can work, but only as fast as it is copied.');
  report(await pile.moveAndConsume(WIDE));

  const second = Math.round(pile.size * 0.2);
  print(
    `\n6. Shared messages. With loadBalancing: 'message' all consumers work on a new backlog of ${figure(second)} messages, without copying it.`,
  );
  try {
    report(await pile.shareAndConsume(WIDE, NARROW, second));
  } catch (error) {
    if ((error as { responseCode?: number }).responseCode !== REQUEST_CODE_NOT_SUPPORTED) throw error;
    print('   This broker does not support load balancing by message.');
  }

  print(`\nTotals: ${figure(ledger.sent)} sent, ${figure(ledger.waiting)} lost, ${figure(ledger.duplicates)} handled twice.`);
}
