import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { RocketMQConnection } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { runPileUp } from '../demo/pile-up/command.js';
import { Ledger } from '../demo/pile-up/ledger.js';

const { signal } = new AbortController();

describe('the pile-up command', () => {
  beforeAll(() => void Logger.overrideLogger(['error']));

  it('shows that only the move and shared messages let all consumers work on the pile, and loses no message', async () => {
    const lines: string[] = [];
    await runPileUp(['--messages', '4000'], (line) => lines.push(line), signal);
    expect(lines.join('\n').match(/\d+ queues, \d+ of \d+/g)).toEqual([
      '4 queues, 1 of 1',
      '4 queues, 4 of 4',
      '4 queues, 4 of 16',
      '16 queues, 4 of 16',
      '16 queues, 16 of 16',
      '4 queues, 16 of 16',
    ]);
    expect(lines.at(-1)).toContain('4,840 sent, 0 lost');
  });

  it('deletes its topics from a cluster, also when it is interrupted', async () => {
    const testing = await RocketMQTesting.start();
    const connection = new RocketMQConnection('test', { namesrvAddr: testing.namesrvAddr });
    try {
      const interruption = new AbortController();
      const print = (line: string) => line.includes('2. More consumers') && interruption.abort();
      await expect(runPileUp(['--messages', '2000', '-n', testing.namesrvAddr], print, interruption.signal)).rejects.toThrow('aborted');
      const { topics, cluster } = (await connection.start()).admin();
      const [brokerName = ''] = (await cluster.info()).brokerAddrTable.keys();
      const left = await topics.configs(await cluster.masterOf(brokerName));
      expect([...left.keys()].filter((topic) => topic.includes('order-pile'))).toEqual([]);
    } finally {
      await connection.close();
      await testing.stop();
    }
  });

  it.each(['many', '10', '2000.5', '1000001'])('refuses --messages %s', async (messages) => {
    await expect(runPileUp(['--messages', messages], () => undefined, signal)).rejects.toThrow(`--messages is ${messages}`);
  });

  it('notices a lost message, although a duplicate makes the counts equal', async () => {
    const ledger = new Ledger(signal, 0);
    const [first] = [ledger.nextNumber(), ledger.nextNumber()];
    ledger.record(first);
    ledger.record(first);
    expect(ledger.duplicates).toBe(1);
    await expect(ledger.until(() => ledger.waiting === 0)).rejects.toThrow('1 of 2 messages were not handled');
  });
});
