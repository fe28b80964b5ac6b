// The memory of a broker whose consumers pop until every message has been delivered, and acknowledge none.
import { watchMemory } from '../processes.mjs';
import { rigOf, times, Topic } from './pop.mjs';

export const settings = {};

/** Enough to reach the limit of leases for the whole broker before those of the queues. */
const QUEUES = 40;

export async function run(load) {
  const count = load.quick ? 200_000 : 1_000_000;
  const rig = await rigOf(load);
  const topic = await Topic.create(rig, 'bench-unacknowledged', QUEUES);
  await topic.fill(count);
  const peak = watchMemory([rig.brokerPid]);
  let delivered = 0;
  await times(8, async () => {
    while (delivered < count) {
      const { handles } = await topic.pop('bench-unacknowledged', { invisibleTime: 5000, pollTime: 1000 });
      delivered += handles.filter(({ retryFlag }) => retryFlag === 0).length;
    }
  });
  const { anonymous } = peak();
  await rig.close();
  return [
    { title: `Broker MiB without pages of files, ${count.toLocaleString('en-US')} never acknowledged`, value: anonymous, limit: 512 },
  ];
}
