// What the tables hold since format 13. In each scene, a release fills empty tables, and `observe` describes what an application does with
// them afterwards. A stage has the modules of a release or today's, and the database.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clockAt, messagesOf, openStore } from './observe.mjs';

const CENTURY = 100 * 365 * 86_400_000;
const KEYS = 'rocketmq_idempotency';
const OUTBOX = 'rocketmq_outbox';
const TIMERS = 'rocketmq_outbox_timers';
const TOPICS = ['fired', 'stored-tick', 'missed-tick', 'doubtful', 'jobs', 'payments'];
/** The timers are set in earlier years, so that the same ones are due on whichever day they are read. */
const YEARLY = { cron: '30 2 1 1 *', timeZone: 'Asia/Shanghai' };
const DISTANT = new Date('2200-01-01T00:00:00Z');
const juneOf = (year) => clockAt(Date.UTC(year, 5));

/** A new broker, on which applications run one after the other. */
class Cluster {
  constructor(stage, { instance, namesrvAddr }, formerAddr) {
    this.stage = stage;
    this.instance = instance;
    this.namesrvAddr = namesrvAddr;
    this.relay = { namesrvAliases: formerAddr, backoffMs: CENTURY, backoffMaxMs: CENTURY };
  }

  until(what, read, holds) {
    return this.stage.core.testing.eventually(what, async () => read(), holds, { timeoutMs: 60_000 });
  }

  hasRows(table, count, isCounted = () => true) {
    const read = () => this.stage.rowsIn(table);
    return this.until(`${table} has ${count} rows`, read, (rows) => rows.filter(isCounted).length === count);
  }

  async hasMessages(topic, count) {
    const read = () => this.instance.admin().topics.stats(topic);
    await this.until(`${topic} has ${count} messages`, read, ([[, { maxOffset }]]) => maxOffset >= count);
  }

  async createTopic(topic, perm) {
    const { topics } = this.instance.admin();
    await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1, perm });
    await this.until(`${topic} has a route`, () => topics.route(topic), Boolean);
  }

  /** @returns a line for each message, with everything by which its receivers identify it */
  linesOf(...topics) {
    const lineOf = ({ body, messageId, tags, keys, properties }) =>
      [body, messageId, tags, keys.join(), properties.get('queueKey'), properties.get('tenant')].map((field) => field || '-').join(' ');
    return messagesOf(this.instance, topics, lineOf);
  }

  /** Starts an application, and closes it when `work` has ended. */
  async run({ hasRelay = false, ...client }, work) {
    const { nest, NestFactory, adapter, createTables } = this.stage;
    const database = { adapter: adapter(), createTables, relay: hasRelay && this.relay };
    const connection = { namesrvAddr: this.namesrvAddr, producer: { group: 'shop' }, client };
    const imports = [nest.RocketMQModule.forRoot(connection), nest.RocketMQDatabaseModule.forRoot(database)];
    const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
    const registry = app.get(nest.RocketMQListenerRegistry);
    try {
      return await work({
        database: app.get(nest.RocketMQDatabase),
        outbox: app.get(nest.RocketMQOutbox),
        template: app.get(nest.RocketMQTemplate),
        timers: app.get(nest.RocketMQTimers),
        listen: (topic, options) => registry.register({ id: topic, topic, group: topic, consumeFrom: 'first', ...options }),
        consumed: (topic) =>
          this.until(
            `${topic} is consumed`,
            () => registry.lag(topic),
            (lag) => lag === 0,
          ),
      });
    } finally {
      await app.close();
    }
  }
}

const scheduled = { schedule: YEARLY, handler: () => undefined };
const hasDueTime = (row) => (row.due_at ?? row.dueAt ?? null) !== null;
const hasError = (row) => Boolean(row.last_error ?? row.lastError);

/** Two repeating timers that have fired once. The tick of `stuck` waits in the outbox for its next attempt. */
async function fillFiredTimers(cluster) {
  await cluster.createTopic('closed', 4);
  await cluster.run({ clock: juneOf(2019) }, async ({ timers }) => {
    await timers.set('advanced', 'fired', 'advanced', YEARLY);
    await timers.set('stuck', 'closed', 'stuck', YEARLY);
  });
  await cluster.run({ clock: juneOf(2020), hasRelay: true }, async () => {
    await cluster.hasRows(OUTBOX, 1, hasError);
    await cluster.hasRows(OUTBOX, 1);
  });
}

/** A schedule between two ticks, and one with a tick that no relay has moved yet. */
async function fillSchedules(cluster) {
  await cluster.run({ clock: juneOf(2020) }, async ({ listen }) => {
    await listen('missed-tick', scheduled);
    await listen('stored-tick', scheduled);
    await cluster.hasRows(TIMERS, 4);
  });
  await cluster.run({ clock: juneOf(2021) }, async ({ listen }) => {
    await listen('stored-tick', scheduled);
    await cluster.hasRows(TIMERS, 3, hasDueTime);
  });
}

async function fillTimers(cluster) {
  await fillFiredTimers(cluster);
  await fillSchedules(cluster);
  await cluster.run({ clock: juneOf(2021) }, async ({ database, timers }) => {
    const fields = { keys: ['order-7', 'ü'], shardingKey: 'customer-3', properties: { tenant: 'north' } };
    await timers.set('Due: 100% ü_', 'fired:placed', { order: 7 }, { delayMs: 1000, ...fields });
    await timers.set('chosen-id', 'fired', 'chosen-id', { delayMs: 1000, messageId: '0A000001000000000000000000000005' });
    await database.transaction(() => timers.set('joined', 'fired', 'joined', { delayMs: 1000 }));
    await timers.set('cron', 'fired', 'cron', YEARLY);
    await timers.set('interval', 'fired', 'interval', { delayMs: 1000, everyMs: CENTURY });
    await timers.set('distant', 'fired', 'distant', { deliverAt: DISTANT });
    await timers.set('to-cancel', 'fired', 'to-cancel', { delayMs: 1000 });
  });
  await cluster.run({ namespace: 'staging' }, ({ timers }) => timers.set('distant', 'fired', 'for-staging', { deliverAt: DISTANT }));
}

async function waitingIn(timers) {
  const page = await timers.list();
  const describe = async (timer) => {
    const { name, dueAt, messageId, topic, tag, keys, cron, timeZone, everyMs } = timer;
    return { name, dueAt: dueAt.toISOString(), messageId, topic, tag, keys, cron, timeZone, everyMs, payload: await timer.readPayload() };
  };
  return Promise.all(page.timers.map(describe));
}

async function observeTimers(cluster) {
  const inStaging = await cluster.run({ namespace: 'staging' }, ({ timers }) => waitingIn(timers));
  const atFirst = await cluster.run({}, async ({ timers }) => {
    const waiting = await waitingIn(timers);
    const isReplaced = await timers.set('distant', 'fired', 'new', { delayMs: 1, keepExisting: true });
    const isCancelled = await timers.cancel('to-cancel');
    return { waiting, isReplaced, isCancelled };
  });
  return cluster.run({ hasRelay: true }, async ({ timers, listen }) => {
    const haveFired = (all) => all.every(({ dueAt }) => Date.parse(dueAt) > Date.now());
    const left = await cluster.until('the due timers have fired', () => waitingIn(timers), haveFired);
    await cluster.hasMessages('stored-tick', 1);
    // The second tick of `stuck` is dropped, because its first one is still in the outbox.
    await cluster.hasRows(OUTBOX, 1);
    await listen('missed-tick', scheduled);
    await listen('stored-tick', scheduled);
    await cluster.hasMessages('missed-tick', 1);
    await cluster.hasMessages('stored-tick', 2);
    // The year of the next tick of a cron expression depends on today's date.
    const next = left.map(({ name, dueAt, cron }) => `${name} at ${cron === undefined ? dueAt : dueAt.slice('2000-'.length)}`);
    return { inStaging, ...atFirst, next, sent: await cluster.linesOf('fired', 'missed-tick', 'stored-tick') };
  });
}

/** Sends after the rollback of their transaction, which the outbox keeps as failed copies with another row id. */
function fillDoubtful(cluster) {
  return cluster.run({}, async ({ database, template }) => {
    const ended = Promise.withResolvers();
    const sendLate = async () => {
      await ended.promise;
      await template.send('doubtful:placed', 'retried', { keys: 'retried', shardingKey: 'customer-3', properties: { tenant: 'north' } });
      await template.send('doubtful', 'discarded', { keys: 'discarded' });
    };
    let sent;
    const rolledBack = database.transaction(() => {
      sent = sendLate();
      throw new Error('rolled back');
    });
    await rolledBack.catch(() => undefined);
    ended.resolve();
    await sent;
    await cluster.hasRows(OUTBOX, 2);
  });
}

function observeDoubtful(cluster) {
  return cluster.run({ hasRelay: true }, async ({ database, outbox, template }) => {
    // A message that is held back does not hold up its key.
    const later = { shardingKey: 'customer-3', messageId: '0A000001000000000000000000000006' };
    await database.transaction(() => template.send('doubtful', 'later', later));
    await cluster.hasMessages('doubtful', 1);
    const { messages } = await outbox.listFailed();
    const listed = messages.map(({ id, topic, attributes, isDoubtful }) => ({ id, topic, key: attributes.keys[0], isDoubtful }));
    const idsOf = (wanted) => listed.filter(({ key }) => key === wanted).map(({ id }) => id);
    const discarded = await outbox.discardFailed(idsOf('discarded'));
    const retried = await outbox.retryFailed(idsOf('retried'));
    await cluster.hasRows(OUTBOX, 0);
    return { listed, discarded, retried, sent: await cluster.linesOf('doubtful') };
  });
}

/** Sends two jobs with one key before their listener starts, and then the later ones. @returns the names of the jobs that cause a call */
function runJobs(cluster, laterNames) {
  return cluster.run({}, async ({ template, listen, consumed }) => {
    const called = [];
    const send = (name) => template.send('jobs', { user: 'User 7 ü', name });
    const idempotent = { key: ({ user }) => user, coalesce: true, ttlMs: CENTURY };
    await send('waiting');
    await send('waiting');
    await listen('jobs', { idempotent, consumer: { persistConsumerOffsetIntervalMs: 100 }, handler: ({ name }) => void called.push(name) });
    await consumed('jobs');
    for (const name of laterNames) await send(name);
    await consumed('jobs');
    return called;
  });
}

/** @returns the reply to each request, or the name of its error */
function pay(cluster, receipt, orders) {
  return cluster.run({}, async ({ template, listen }) => {
    await listen('payments', { idempotent: { key: ({ id }) => id, ttlMs: CENTURY }, handler: () => ({ receipt }) });
    const replies = [];
    for (const order of orders) {
      const reply = template.sendAndReceive('payments', order, { timeoutMs: 60_000 });
      replies.push(await reply.catch((error) => error.name));
    }
    return replies;
  });
}

export const scenes = {
  timers: { tables: [OUTBOX, TIMERS], fill: fillTimers, observe: observeTimers },
  doubtful: { tables: [OUTBOX], fill: fillDoubtful, observe: observeDoubtful },
  // The note of a call has the position and the store time of the last message that it covers. On a broker whose time stands still, the two
  // waiting jobs get the same ones again, although their ids are new.
  jobs: {
    tables: [KEYS],
    brokerClock: () => ({ ...clockAt(0), now: () => Date.UTC(2020, 5) }),
    fill: (cluster) => runJobs(cluster, []),
    observe: (cluster) => runJobs(cluster, ['later']),
  },
  // A reply is stored with a digest of its request, which ignores the order of the fields.
  requests: {
    tables: [KEYS],
    fill: (cluster) => pay(cluster, 'stored', [{ id: 'order-7', amount: 5 }]),
    observe: (cluster) =>
      pay(cluster, 'new', [
        { id: 'order-7', amount: 5 },
        { amount: 5, id: 'order-7' },
        { id: 'order-7', amount: 6 },
        { id: 'order-8', amount: 5 },
      ]),
  },
};

async function onCluster(stage, { brokerClock }, formerAddr, work) {
  const folder = mkdtempSync(join(tmpdir(), 'capture-'));
  const opened = await openStore(stage.core, folder, { clock: brokerClock?.() });
  try {
    const cluster = new Cluster(stage, opened, formerAddr);
    for (const topic of TOPICS) await cluster.createTopic(topic);
    return await work(cluster);
  } finally {
    await opened.close();
    rmSync(folder, { recursive: true });
  }
}

/** @returns the address of the name server, which the rows have as their destination */
export function fillScene(stage, name) {
  return onCluster({ ...stage, createTables: true }, scenes[name], '', async (cluster) => {
    await scenes[name].fill(cluster);
    return cluster.namesrvAddr;
  });
}

export const observeScene = (stage, name, namesrvAddr) => onCluster(stage, scenes[name], namesrvAddr, scenes[name].observe);
