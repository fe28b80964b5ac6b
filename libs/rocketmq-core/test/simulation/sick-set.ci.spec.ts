import { encodeLockBatchRequestBody, LockBatchMq, ResponseCode, UpdateBrokerConfig } from '../../src/protocol/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import { flipBit } from '../../testing/disk-pictures.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { Auditor, type Sighting } from './auditor.js';
import { faults } from './faults.js';
import { Machine, SET_NAME } from './machine.js';
import { Sender, TOPIC } from './sender.js';

const HOSTS = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];

/** Three machines without a scrub, and with a message in an old segment. */
async function startSet() {
  const scheduler = new Scheduler();
  const random = new SeededRandom(1);
  const network = new MemoryNetwork(scheduler, random);
  const config = { minInSyncReplicas: 2, scrubBytesPerSecond: 0, flushConsumeQueueThoroughInterval: 1000, updateBrokerConfigEnable: true };
  const events: string[] = [];
  const options = { controllerHosts: HOSTS, network, config, logger: silentLogger, onFailure: (reason: string) => events.push(reason) };
  const machines = HOSTS.map((host) => new Machine({ ...options, host, onLead: () => events.push(`${host} leads`) }));
  const sender = new Sender(network, new Auditor(machines, true, 2), 'm');
  const whole = async (holds = () => true) => {
    for (const machine of machines) machine.start();
    const isReady = () => machines.every(({ running }) => running?.replica.readiness().status === 'up') && holds();
    expect(await scheduler.advance(60_000, isReady)).toBe(true);
    return machines.toSorted((a, b) => Number(b.isLeading) - Number(a.isLeading)) as [Machine, Machine, Machine];
  };
  await whole();
  for (let i = 0; i < 24; i += 1) await scheduler.until(sender.send((await whole())[0], { body: sender.nextBody(), size: 1500 }));
  await scheduler.advance(3000);
  // A restart takes the log out of memory.
  for (const machine of machines) machine.kill();
  const [old] = sender.stored as [Sighting];
  const damage = (machine: Machine) => flipBit(machine.files, machine.segmentAt(0).path, old.physicalOffset + 200);
  const read = async (machine: Machine) => (await sender.pull(machine, old, 0)).records[0]?.queueOffset;
  return { scheduler, network, random, sender, events, whole, damage, read, machines: await whole() };
}

const isRefilled = ({ files }: Machine) => files.listSync('/store/commitlog').some((name) => /^aside-\d+$/.test(name));

describe('a set', () => {
  it('keeps its master and its files when all replicas are damaged, and skips the message only when told to', async () => {
    const { scheduler, machines, events, sender, damage, read } = await startSet();
    const before = [...events];
    machines.forEach(damage);
    expect(await scheduler.until(Promise.all(machines.map(read)))).toEqual([undefined, undefined, undefined]);
    await scheduler.advance(10_000);
    expect([events, machines.some(isRefilled)]).toEqual([before, false]);
    expect(JSON.stringify(machines[0].running?.replica.readiness())).toContain('the store is suspect');
    await scheduler.until(sender.call(machines[0], UpdateBrokerConfig, {}, Buffer.from('skipDamagedMessages=true')));
    expect(await scheduler.until(read(machines[0]))).toBe(1);
  });

  it('takes in a new machine although its master has damage that no consumer has met', async () => {
    const { scheduler, machines, whole, damage, read } = await startSet();
    damage(machines[0]);
    machines[1].loseDisk();
    await whole(() => isRefilled(machines[0]));
    expect(await scheduler.until(Promise.all(machines.map(read)))).toEqual([0, 0, 0]);
  });

  it('refills a replica whose oldest segment was deleted while it was down', async () => {
    const { scheduler, machines, whole, read } = await startSet();
    const { path } = machines[1].segmentAt(0);
    machines[1].kill();
    machines[1].files.removeSync(path);
    await whole(() => isRefilled(machines[1]));
    expect(await scheduler.until(read(machines[1]))).toBe(0);
  });

  it('renews no queue lock at a master that is cut off', async () => {
    const { scheduler, network, random, sender, machines } = await startSet();
    const [victim, ...others] = machines;
    const mqSet = [{ topic: TOPIC, brokerName: SET_NAME, queueId: 0 }];
    const body = encodeLockBatchRequestBody({ consumerGroup: 'orderly', clientId: 'first', mqSet, onlyThisBroker: false });
    const lock = () => scheduler.until(sender.call(victim, LockBatchMq, {}, body));
    await scheduler.advance(30_000);
    expect((await lock())?.code).toBe(ResponseCode.SUCCESS);
    faults['partition inwards']({ victim, others, network, random, operator: sender });
    await scheduler.advance(9000);
    expect((await lock())?.remark).toContain('cannot reach its controllers and slaves');
  });
});
