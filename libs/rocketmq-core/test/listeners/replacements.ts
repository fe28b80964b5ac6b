import { pick } from '../simulation/faults.js';
import type { Stage } from './events.js';
import type { Replacement } from './plan.js';
import { SingleBroker } from './servers.js';

const SPARE_HOST = '10.0.5.1';
const BACKLOG = 40;
/** Fewer than the backlog, so that the offsets from the other store look valid in the original. */
const DIVERTED = 16;
/** Above the period in which clients refresh their routes. */
const ROUTES_MS = 35_000;
/** A pull that the broker still holds would take the backlog with it. */
const HELD_MS = 21_000;

async function stop({ when, world }: Stage, broker: SingleBroker, how: 'stop' | 'kill' = 'stop'): Promise<void> {
  await when(() => broker.isReady);
  world.note(`BROKER ${how} at ${broker.host}`);
  broker.interrupt(how);
  await when(() => !broker.isRunning);
}

async function start({ when }: Stage, broker: SingleBroker): Promise<void> {
  broker.start();
  await when(() => broker.isReady);
}

const send = ({ shop }: Stage, count: number) =>
  Promise.all(Array.from({ length: count }, () => shop.send({ tag: 'paid', nature: 'good' })));

/** The master leaves with acknowledged messages that no member has been able to read. */
async function leaveWithBacklog(stage: Stage, master: SingleBroker): Promise<void> {
  const { fleet, world, pause } = stage;
  const { network } = world;
  for (const { host } of fleet.members) network.cut(host, master.host);
  await pause(HELD_MS);
  await send(stage, BACKLOG);
  // replication.md: the slave of an ASYNC_MASTER may lack the last messages when its master crashes.
  await pause(1000);
  await stop(stage, master, pick(network.random, ['stop', 'kill'] as const));
  network.heal();
}

/** A slave is promoted while its master runs. In some runs it cannot reach the master afterwards, and must leave the name to it. */
async function promoteEarly(stage: Stage): Promise<void> {
  const { brokers, world, pause, when } = stage;
  const { random } = world.network;
  const master = brokers[0] as SingleBroker;
  const slave = new SingleBroker(master.name, SPARE_HOST, world, 'stopped');
  await stop(stage, master);
  master.config = { haAllowedAddresses: SPARE_HOST };
  await start(stage, master);
  slave.config = { brokerRole: 'SLAVE', brokerId: 1 };
  await start(stage, slave);
  await when(() => slave.store?.maxPhysicalOffset === master.store?.maxPhysicalOffset);
  await pause(ROUTES_MS);
  await stop(stage, slave);
  slave.config = { brokerId: random.below(2) };
  await start(stage, slave);
  await pause(random.below(5000));
  if (random.below(3) === 0) world.network.cut(master.host, slave.host);
  await leaveWithBacklog(stage, master);
  await pause(random.below(10_000));
  await start(stage, master);
}

/** A standby serves from an old copy of the store, which was taken while the master was running or stopped. Then the master returns. */
async function serveFromCopy(stage: Stage): Promise<void> {
  const { brokers, fleet, world, pause, when } = stage;
  const { random } = world.network;
  const master = brokers[0] as SingleBroker;
  const standby = new SingleBroker(master.name, SPARE_HOST, world, 'stopped');
  if (random.below(2) === 0) await stop(stage, master);
  standby.files = master.files.picture('everything', random);
  if (!master.isRunning) await start(stage, master);
  for (let restarts = random.below(3); restarts > 0; restarts -= 1) await stop(stage, master).then(() => start(stage, master));
  await pause(ROUTES_MS);
  await leaveWithBacklog(stage, master);
  await start(stage, standby);
  await pause(ROUTES_MS);
  const { nowMs } = world.network.scheduler;
  await send(stage, DIVERTED);
  await when(() => fleet.ledgers.every(({ pending }) => pending.every(({ sent }) => sent.sentMs < nowMs)));
  await stop(stage, standby);
  await start(stage, master);
}

export const replacements: Record<Replacement, (stage: Stage) => Promise<void>> = {
  'early promotion': promoteEarly,
  'copy of the store': serveFromCopy,
};
