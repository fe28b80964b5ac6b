// Since format 12, retention copies pending dead letters and abandoned transactions to the end of the log, keeps the files of a backlog,
// and records the backlogs that it has deleted. Since format 13, a group has its subscriptions before it has offsets, and the record of losses
// includes dead letters and topics without a subscription.
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { letterStatesOf } from './format-3.mjs';
import { clockAt, openStore, STORE_SIZES } from './observe.mjs';
import { coreOf } from './programs.mjs';
import { imagesOf } from './stores.mjs';

const HOUR = 3_600_000;
const FILE_SIZE = STORE_SIZES.mappedFileSizeCommitLog;
const PROMPT = {
  deleteWhen: '',
  diskSpaceAmpleSize: 1,
  cleanResourceInterval: 100,
  flushConsumerOffsetInterval: 100,
  flushConsumeQueueThoroughInterval: 100,
  flushIntervalConsumeQueue: 100,
  transactionTimeOut: 1,
  transactionCheckMax: 1,
  transactionCheckInterval: 100,
  transactionOpBatchInterval: 10,
};

/** A broker that runs on the store at another date, with the steps that the writer and the observer share. */
class Visit {
  static async run(core, folder, { atMs, ...config }, work) {
    const opened = await openStore(core, folder, { clock: clockAt(atMs), config: { ...PROMPT, ...config } });
    try {
      const producer = opened.instance.producer({ group: 'shop', sendMsgTimeoutMs: 60_000 });
      await producer.start();
      return await work(new Visit(core, folder, opened, producer));
    } finally {
      await opened.close();
    }
  }

  constructor({ protocol, testing }, folder, { instance, address }, producer) {
    Object.assign(this, { folder, instance, address, producer, admin: instance.admin() });
    this.until = (what, read, holds) => testing.eventually(what, async () => read(), holds, { timeoutMs: 60_000 });
    // By itself, retention would first run a minute after the start.
    const expire = () => this.admin.cluster.call.broker(address, protocol.DeleteExpiredCommitlog, {});
    this.expireUntil = (what, read, holds) => this.until(what, () => expire().then(read), holds);
  }

  files = () => readdirSync(join(this.folder, 'commitlog')).map(Number);
  deletesBefore = (offset) => this.expireUntil('the files are deleted', this.files, (files) => Math.min(...files) >= offset);
  abandoned = async () => (await this.admin.transactions.givenUp({ pendingOnly: true })).items.map(({ message }) => message);

  async send(topic, bodies) {
    await this.admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    for (const body of bodies) await this.producer.send({ topic, body, keys: body.slice(0, 20) });
  }

  /** @returns the offset of a file that follows all earlier messages */
  async beginFile() {
    await this.send('traffic', Array(4).fill('x'.repeat(3000)));
    return Math.max(...this.files()) - FILE_SIZE;
  }

  async consume(group, topic, count, result) {
    const bodies = [];
    const onMessage = ({ body }) => (bodies.push(body.toString()), result);
    const consumer = this.instance.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage });
    await consumer.start();
    await this.until(`${group} has its messages`, () => bodies.length >= count, Boolean);
    await consumer.shutdown(60_000);
    return bodies.sort();
  }

  /** The group of the topic's name consumes one message, and is stopped before three more arrive. */
  async leaveBacklog(topic) {
    await this.send(topic, ['consumed']);
    await this.consume(topic, topic, 1);
    await this.send(topic, ['waiting-0', 'waiting-1', 'waiting-2']);
  }

  /** The group of the topic's name turns the only message into a dead letter. */
  async leaveLetter(topic) {
    await this.send(topic, ['refused']);
    await this.consume(topic, topic, 1, { deadLetter: true, reason: 'refused' });
  }

  /** The group of the topic's name is stopped before the topic exists, so it has no offset. */
  async leaveSubscription(topic) {
    const consumer = this.instance.pushConsumer({ group: topic, subscriptions: new Map([[topic, '*']]), onMessage: () => undefined });
    await consumer.start();
    await this.until(
      `${topic} has subscribed`,
      () => this.subscriptions(),
      (lines) => lines.some((line) => line.startsWith(topic)),
    );
    await consumer.shutdown(60_000);
    await this.send(topic, ['waiting']);
  }

  async subscriptions() {
    const { items } = await this.admin.subscriptions.list();
    return items.map(({ group, topic, state, lag }) => `${group} is ${state} with ${lag} of ${topic}`).sort();
  }

  async losses() {
    const info = await this.admin.cluster.runtimeInfo(this.address);
    const losses = ['expiredBacklogs', 'unsubscribedTopics'].flatMap((key) => JSON.parse(info.get(key) ?? '[]'));
    return losses.map(({ kind = 'backlog', topic, count }) => `${kind}: ${count} of ${topic}`).sort();
  }

  async leaveLettersAndTransaction() {
    await this.send('jobs', ['job-0', 'job-1', 'job-2']);
    await this.consume('sorting', 'jobs', 3, { deadLetter: true, reason: 'refused' });
    await this.instance.deadLetters().dismiss('sorting', { key: 'job-1' });
    await this.send('paid', []);
    const listeners = { payments: { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => 'unknown' } };
    const producer = this.instance.transactionProducer({ group: 'payments', listeners, sendMsgTimeoutMs: 60_000 });
    await producer.start();
    await producer.sendInTransaction({ topic: 'paid', body: 'undecided' }, undefined, { listener: 'payments' });
    await this.until('the transaction is abandoned', this.abandoned, (messages) => messages.length > 0);
  }

  async hasCopiesFrom(offset) {
    const letters = async () => (await this.instance.deadLetters().browse('sorting')).items.filter(({ state }) => state === 'pending');
    const pending = async () => [...(await letters()).map(({ message }) => message), ...(await this.abandoned())];
    await this.expireUntil(
      'all are copied',
      pending,
      (all) => all.length === 3 && all.every(({ physicalOffset }) => physicalOffset >= offset),
    );
  }

  async pending() {
    const letters = (await letterStatesOf(this.instance)).filter((line) => line.includes('pending'));
    return { letters, abandoned: (await this.abandoned()).map(({ body }) => body.toString()) };
  }
}

export async function retentionOf(clone) {
  const core = await coreOf(clone);
  const write = async (image, signal) => {
    const folder = mkdtempSync(join(tmpdir(), 'capture-'));
    const visit = (hoursAgo, config, work) => Visit.run(core, folder, { atMs: Date.now() - hoursAgo * HOUR, ...config }, work);
    const lostEnd = await visit(150, {}, async (first) => {
      await first.leaveBacklog('lost');
      await first.leaveLetter('forgotten');
      return first.beginFile();
    });
    await visit(50, { keepUnconsumedMessages: false }, (second) => second.deletesBefore(lostEnd));
    const lettersEnd = await visit(50, {}, async (third) => {
      await third.leaveLettersAndTransaction();
      const end = await third.beginFile();
      await third.leaveBacklog('kept');
      await third.leaveSubscription('early');
      await third.beginFile();
      return end;
    });
    // The letters are older than two thirds of the retention time, so the store has both their originals and their copies.
    await visit(0, {}, async (last) => {
      await last.hasCopiesFrom(lettersEnd);
      // The files of a running broker are what a kill leaves behind.
      if (signal === 'SIGKILL') cpSync(folder, image, { recursive: true });
    });
    if (signal !== 'SIGKILL') cpSync(folder, image, { recursive: true });
    rmSync(folder, { recursive: true });
    return { format: 13, lettersEnd };
  };
  return imagesOf(core, write, observeRetention);
}

/** Opens the store when it was written, and a day later, when the originals and the file of the backlog have expired. */
export async function observeRetention(core, folder, { format, writtenAt, lettersEnd }) {
  const atFirst = await Visit.run(core, folder, { atMs: writtenAt }, async (visit) => {
    const expired = JSON.parse((await visit.admin.cluster.runtimeInfo(visit.address)).get('expiredBacklogs') ?? '[]');
    const found = {
      ...(await visit.pending()),
      expired: expired.map(({ group, topic, count }) => `${group} has lost ${count} of ${topic}`),
    };
    if (format < 13) return found;
    return { ...found, losses: await visit.losses(), subscriptions: await visit.subscriptions() };
  });
  const aDayLater = await Visit.run(core, folder, { atMs: writtenAt + 24 * HOUR }, async (visit) => {
    await visit.deletesBefore(lettersEnd);
    return { ...(await visit.pending()), backlog: await visit.consume('kept', 'kept', 3) };
  });
  return { atFirst, aDayLater };
}
