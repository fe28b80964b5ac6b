// Transactions per second, each with the half message, an empty local transaction, the commit and the delivery to a consumer.
import { labelled } from '../labels.mjs';
import { warmUp } from '../processes.mjs';

export const settings = {};

const SENDERS = 64;
const SIZE = 1024;

async function transact(producer, count, topic) {
  const body = Buffer.alloc(SIZE, 'x');
  let left = count;
  const latencies = [];
  const one = async () => {
    while (left-- > 0) {
      const begin = performance.now();
      await producer.sendInTransaction(labelled(topic, body), undefined);
      latencies.push(performance.now() - begin);
    }
  };
  await Promise.all(Array.from({ length: SENDERS }, one));
  return latencies.sort((a, b) => a - b);
}

export async function run({ client, quick, cpu, server }) {
  const instance = await client();
  const topic = 'bench-transactions';
  const listener = { executeLocalTransaction: () => 'commit', checkLocalTransaction: () => 'commit' };
  const producer = instance.transactionProducer({ group: 'bench-transactors', listeners: { listener } });
  await producer.start();
  const count = quick ? 20_000 : 200_000;
  await transact(producer, 1, topic);
  let undelivered = 1;
  let all;
  const consumer = instance.pushConsumer({
    group: 'bench-transacted',
    subscriptions: new Map([[topic, '*']]),
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage: () => {
      undelivered -= 1;
      if (undelivered === 0) all?.();
    },
  });
  await consumer.start();
  const turn = async (size) => {
    undelivered += size;
    const arrived = new Promise((resolve) => (all = resolve));
    const begin = performance.now();
    const latencies = await transact(producer, size, topic);
    const sentS = (performance.now() - begin) / 1000;
    await arrived;
    return { latencies, sentS };
  };
  await warmUp(server().pids, () => turn(count / 4));
  const cpuBefore = cpu();
  const { latencies, sentS } = await turn(count);
  const spent = cpu() - cpuBefore;
  await instance.shutdown(5000);
  const at = (share) => latencies[Math.floor(latencies.length * share)];
  return [
    { title: 'Transactions/s', value: count / sentS, least: 1 },
    { title: 'Transaction p50 ms', value: at(0.5), digits: 2 },
    { title: 'Transaction p99 ms', value: at(0.99), digits: 2, most: 1 },
    { title: 'Server CPU s per million transactions, with their delivery', value: (spent / count) * 1e6, digits: 1, most: 0.5 },
  ];
}
