import { type AdminClient, type DeadLetter, dlqTopic, progressGroupOf, type RedriveOptions } from 'rocketmq-core/client';
import { defaulted, defineCommand, flag, optional } from '../definition/command.js';
import { NotFound } from '../definition/errors.js';
import { integer, name, oneOf, time } from '../definition/values.js';
import { findGroup, groupOption } from './lookups.js';
import { bodyOf } from './message-report.js';
import { dateOf } from './rows.js';

const PAGE_SIZE = 32;

const filterOptions = {
  tag: optional('', name, 'only this tag'),
  key: optional('k', name, 'only this key'),
  text: optional('', { ...name, placeholder: 'text' }, 'only messages that contain this text'),
  begin: optional('b', time, 'given up at this time or later'),
  end: optional('e', time, 'given up at this time or earlier'),
};

const deadLetterList = defineCommand({
  name: 'deadLetterList',
  summary: 'Count the dead letters of each group',
  options: { group: optional('g', name, 'only this group') },
  async run({ group: wanted }, session) {
    const letters = session.client.deadLetters();
    const counts = wanted === undefined ? session.itemsOf(await letters.counts()) : await letters.list([wanted]);
    if (wanted !== undefined && counts[0]?.messages === 0) await findGroup(session, wanted);
    return counts.map(({ group, messages, pending, lastAt }) => ({ group, messages, pending, lastTime: dateOf(lastAt) }));
  },
});

const reportOf = ({ message, originTopic, reason }: DeadLetter) => ({
  messageId: message.messageId,
  offsetMessageId: message.offsetMessageId,
  originTopic,
  tags: message.tags,
  keys: message.keys,
  storeTime: dateOf(message.storeTimestamp),
  reconsumeTimes: message.reconsumeTimes,
  reason,
  ...bodyOf(message),
});

const printDeadLetter = defineCommand({
  name: 'printDeadLetter',
  summary: 'Print dead letters with their reasons, newest first',
  options: { group: groupOption, ...filterOptions, maxNum: defaulted('m', integer(1), 'most messages', 64) },
  async *run({ group, maxNum, tag, key, text, begin, end }, session) {
    let left = maxNum;
    let cursor: string | undefined;
    do {
      const query = { tag, key, text, begin, end, cursor, limit: Math.min(left, PAGE_SIZE), signal: session.signal };
      const page = await session.client.deadLetters().browse(group, query);
      yield* session.itemsOf(page).map(reportOf);
      left -= page.items.length;
      cursor = page.cursor;
    } while (cursor !== undefined && left > 0);
    if (left === maxNum) throw new NotFound(`no dead letter of group ${group} was found`);
    if (cursor !== undefined) session.output.note(`stopped after ${maxNum}; -m raises the limit`);
  },
});

/** A separate progress group, the one that the web console uses, keeps the dead letters that the filter excludes pending. */
async function filteredRun({ topics, offsets }: AdminClient, group: string, includesResent: boolean): Promise<RedriveOptions> {
  const firstPending = new Map<string, number | undefined>();
  for (const [queue] of await topics.stats(dlqTopic(group))) {
    firstPending.set(`${queue.brokerName}:${queue.queueId}`, await offsets.consumerOffset(progressGroupOf(group), queue));
  }
  return {
    progressGroup: `${progressGroupOf(group)}_filtered`,
    select: ({ place }) => includesResent || place.queueOffset >= (firstPending.get(`${place.brokerName}:${place.queueId}`) ?? 0),
  };
}

const resendDeadLetter = defineCommand({
  name: 'resendDeadLetter',
  summary: 'Send dead letters again',
  options: {
    group: groupOption,
    ...filterOptions,
    to: defaulted('', oneOf('group', 'topic'), 'the group that failed, or every group of the topic', 'group'),
    rate: optional('r', integer(1), 'most messages per second'),
    maxNum: optional('m', integer(1), 'most messages'),
    all: flag('', 'also those that were resent before'),
    dryRun: flag('', 'only count'),
  },
  stopsGracefully: true,
  async run({ group, to, rate, maxNum, all, dryRun, tag, key, text, begin, end }, session) {
    await session.client.start();
    const letters = session.client.deadLetters();
    const [count] = await letters.list([group], { signal: session.signal });
    if (!count?.messages) await findGroup(session, group);
    const filter = { tag, key, text, begin, end };
    const isFiltered = Object.values(filter).some((value) => value !== undefined);
    const from = all || isFiltered ? 'first' : 'progress';
    const advance = session.output.progress('dead letters', count?.[from === 'first' ? 'messages' : 'pending'] ?? 0);
    const { seen, redriven, left, unroutable, ended, error } = await letters.redrive(group, {
      ...filter,
      to,
      from,
      ...(isFiltered && (await filteredRun(session.admin, group, all === true))),
      ratePerSecond: rate,
      limit: maxNum,
      dryRun,
      signal: session.signal,
      onEach: () => advance(),
    });
    if (error !== undefined) session.fail(error);
    return { seen, [dryRun ? 'wouldResend' : 'resent']: redriven, filteredOut: left, unroutable, ended };
  },
});

export const deadLetterCommands = [deadLetterList, printDeadLetter, resendDeadLetter];
