import { messageOf } from '../../src/base/index.js';
import { pick } from '../simulation/faults.js';
import type { Fleet } from './fleet.js';
import { type EventName, GROUP, type Plan, type Release, TOPIC } from './plan.js';
import { type BrokerSite, SingleBroker, timestampOf, type World } from './servers.js';
import type { Shop } from './shop.js';

const MEMBERS_MAX = 4;
const BROKERS_MAX = 3;
const BROKER_PORT = 10_911;
/** A reset goes back to this long after the first send. */
const RESET_TO_MS = 1500;
const LONG_DOWN_MS = 26_000;
/** Long enough for the slower broker to have given up its address. */
const EXCHANGE_MS = 6000;

/** What an event can act on. */
export interface Stage {
  readonly plan: Plan;
  readonly world: World;
  readonly fleet: Fleet;
  readonly shop: Shop;
  readonly brokers: BrokerSite[];
  readonly queueCounts: Map<BrokerSite, number>;
  readonly pause: (ms: number) => Promise<void>;
  readonly when: (holds: () => boolean) => Promise<void>;
}

export async function createQueues({ shop, queueCounts, when, pause }: Stage, broker: BrokerSite, count: number): Promise<void> {
  queueCounts.set(broker, (queueCounts.get(broker) ?? 0) + count);
  for (;;) {
    await when(() => broker.isReady);
    const total = queueCounts.get(broker) ?? count;
    const settings = { topic: TOPIC, readQueueNums: total, writeQueueNums: total };
    try {
      return await shop.client.admin().topics.createOrUpdate(settings, { brokerName: broker.name });
    } catch {
      await pause(1000);
    }
  }
}

/** Replaces the members one by one. Each stops only when its successor runs. A rollout of the other release ends this one. */
async function rollOut({ fleet, when, pause, world }: Stage, release: Release): Promise<void> {
  fleet.wanted = release;
  while (fleet.wanted === release) {
    const former = fleet.members.find((member) => member.release !== release && member.state === 'joined');
    if (former === undefined) return;
    const successor = fleet.add(release);
    await when(() => successor.state !== 'new');
    await pause(world.network.random.below(5000));
    if (successor.state === 'leaving') return;
    if (former.state === 'joined') fleet.remove(former);
  }
}

/** In half of the cases one member is frozen meanwhile, so that the others reconnect before it. */
async function interruptBroker({ brokers, fleet, world, pause }: Stage, how: 'stop' | 'kill'): Promise<void> {
  const { random } = world.network;
  const downMs = pick(random, [100, 2000, 10_000]);
  const frozen = random.below(2) === 0 ? pick(random, [fleet.members.at(-1), pick(random, fleet.members)]) : undefined;
  const clock = frozen?.process?.clock;
  fleet.noteBrokerFault(how);
  pick(random, brokers).interrupt(how, downMs);
  if (clock === undefined) return;
  world.note(`${frozen?.host} freezes`);
  clock.pause();
  await pause(downMs + random.below(8000));
  world.note(`${frozen?.host} continues`);
  clock.resume();
}

async function sendBacklog({ shop, brokers, when }: Stage, count: number, chosen?: Parameters<Shop['send']>[0]): Promise<void> {
  await when(() => brokers.every(({ isReady }) => isReady));
  await Promise.all(Array.from({ length: count }, () => shop.send(chosen)));
}

const sendSlowMessages = (stage: Stage) => sendBacklog(stage, 2, { nature: 'slow', tag: 'paid' });

/** One member keeps working but reconnects late, and another may join before it is back. */
async function restartDuringSlowCalls(stage: Stage): Promise<void> {
  const { brokers, fleet, world, pause } = stage;
  const { network } = world;
  const { random } = network;
  await sendSlowMessages(stage);
  await pause(random.below(3000));
  const [broker, late] = [pick(random, brokers), pick(random, fleet.members)];
  const how = pick(random, ['stop', 'kill'] as const);
  world.note(`BROKER ${how}, and ${late.host} is cut off`);
  fleet.noteBrokerFault(how);
  broker.interrupt(how, 500);
  for (const host of broker.hosts) network.cut(late.host, host);
  await pause(1000);
  if (random.below(2) === 0) fleet.add(late.release);
  await pause(random.below(10_000));
  world.note(`${late.host} can reconnect`);
  network.heal();
}

/** The broker goes away while a message is in a call that will fail, and stays away for longer than a retry takes. */
async function restartDuringFailures(stage: Stage): Promise<void> {
  const { brokers, fleet, plan, world, pause } = stage;
  const { random } = world.network;
  await sendBacklog(stage, 1, { nature: 'failing', tag: 'paid' });
  await pause(random.below(plan.callMs + 100));
  const how = pick(random, ['stop', 'kill'] as const);
  world.note(`BROKER ${how}`);
  fleet.noteBrokerFault(how);
  pick(random, brokers).interrupt(how, LONG_DOWN_MS);
}

/** As containers that are recreated together. The consumers keep their routes for up to 30 s. */
async function exchangeAddresses(stage: Stage): Promise<void> {
  const { brokers, fleet, when } = stage;
  const [first, second] = brokers as [SingleBroker, SingleBroker];
  await when(() => first.isReady && second.isReady);
  fleet.noteBrokerFault('stop');
  for (const broker of [first, second]) broker.interrupt('stop', EXCHANGE_MS);
  [first.host, second.host] = [second.host, first.host];
  await sendBacklog(stage, 40);
}

/** In half of the cases the queues have just moved, and no message has ended the pulls of their former owner. */
async function reset({ plan, fleet, shop, world, pause }: Stage): Promise<void> {
  const { random } = world.network;
  // broadcasting.md: in a broadcasting group, "An offset reset affects only the consumers that are running."
  if (plan.isBroadcasting) return;
  await pause(RESET_TO_MS);
  if (random.below(2) === 0) {
    shop.isQuiet = true;
    fleet.add(pick(random, fleet.members).release);
    await pause(random.below(8000));
  }
  const toMs = shop.firstSentMs + RESET_TO_MS;
  const succeeded = fleet.ledgers[0]?.beginReset(toMs);
  fleet.disturb();
  try {
    const offsets = await shop.client.admin().offsets.reset(GROUP, TOPIC, { to: timestampOf(world, toMs), direction: 'both' });
    world.note(`RESET to ${JSON.stringify(offsets)}`);
    succeeded?.();
  } catch (error) {
    world.note(`RESET has failed: ${messageOf(error)}`);
  }
  shop.isQuiet = false;
}

/** An event may last, and overlaps with those that follow it. */
export const events: Record<EventName, (stage: Stage) => Promise<unknown> | void> = {
  canary: ({ fleet, plan }) => void fleet.add(plan.next),
  deployment: (stage) => rollOut(stage, stage.plan.next),
  rollback: (stage) => rollOut(stage, stage.plan.old),
  scaling: ({ fleet, world: { network } }) => {
    const joined = fleet.members.filter(({ state }) => state === 'joined');
    const member = pick(network.random, joined);
    if (joined.length > 1 + network.random.below(MEMBERS_MAX - 1)) fleet.remove(member);
    else fleet.add(member.release);
  },
  crash: ({ fleet, world }) => fleet.crash(pick(world.network.random, fleet.members)),
  'three crashes under a backlog': async (stage) => {
    const { fleet, plan, when, pause } = stage;
    await sendBacklog(stage, 20 + 18 * plan.batchSize, { tag: 'paid' });
    for (let count = 0; count < 3; count += 1) {
      await when(() => fleet.isSteady);
      await pause(1000);
      for (const member of fleet.members) fleet.crash(member);
    }
  },
  'slow network': async ({ fleet, world: { network }, pause }) => {
    const { host } = pick(network.random, fleet.members);
    fleet.requests?.noteFault();
    network.congestion.set(host, { port: BROKER_PORT, delayMs: pick(network.random, [100, 500]) });
    await pause(network.random.below(30_000));
    network.congestion.delete(host);
  },
  'broker restart': (stage) => interruptBroker(stage, 'stop'),
  'broker kill': (stage) => interruptBroker(stage, 'kill'),
  'added broker': async (stage) => {
    const { brokers, world, fleet } = stage;
    if (brokers.length === BROKERS_MAX) return;
    const broker = new SingleBroker(`broker-${brokers.length}`, `10.0.4.${brokers.length + 1}`, world);
    brokers.push(broker);
    await createQueues(stage, broker, stage.plan.queueCount);
    if (stage.plan.order !== 'queue') fleet.disturb();
  },
  'added queues': async (stage) => {
    await createQueues(stage, pick(stage.world.network.random, stage.brokers), 1);
    if (stage.plan.order !== 'queue') stage.fleet.disturb();
  },
  'slow calls': sendSlowMessages,
  'restart during slow calls': restartDuringSlowCalls,
  'restart during failures': restartDuringFailures,
  'exchanged addresses': exchangeAddresses,
  reset,
  backlog: (stage) => sendBacklog(stage, 120),
  'failing key': ({ shop, world }) => shop.send({ nature: 'failing', tag: pick(world.network.random, ['paid', 'refunded'] as const) }),
  // A broadcasting group has no dead letters, so its crashes would never end.
  'poisonous message': ({ shop, plan, world }) =>
    shop.send({ nature: plan.isBroadcasting ? 'failing' : 'poisonous', tag: pick(world.network.random, ['paid', 'refunded'] as const) }),
  outage: async ({ fleet, pause, world }) => {
    if (fleet.isDependencyDown) return;
    fleet.isDependencyDown = true;
    await pause(pick(world.network.random, [1000, 10_000, 45_000]));
    world.note('END of the outage');
    fleet.isDependencyDown = false;
  },
};
