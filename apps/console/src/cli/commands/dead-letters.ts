import type { DeadLetter, DeadLetterSelection } from 'rocketmq-core/client';
import { dlqTopic } from 'rocketmq-core/internal/protocol';
import { hasId, reasonContains } from '../../server/cluster/letter-filter.js';
import { defaulted, defineCommand, flag, optional, required, type ValuesOf } from '../definition/command.js';
import { NotFound, UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { integer, listOf, name, oneOf, time } from '../definition/values.js';
import { brokerNameOption, namesOf, reportAbsent } from './absent-brokers.js';
import { assertGroup, findScope, groupOption } from './lookups.js';
import { bodyOf } from './message-report.js';
import { dateOf } from './rows.js';

const PAGE_SIZE = 32;

const filterOptions = {
  id: optional('', listOf(name), 'select only messages with these comma-separated ids'),
  reason: optional(
    '',
    { ...name, placeholder: 'text' },
    'select only messages whose failure reason contains this text; ids and numbers in the reason can be written as *',
  ),
  tag: optional('', name, 'select only messages with this tag'),
  key: optional('k', name, 'select only messages with this key'),
  text: optional('', { ...name, placeholder: 'text' }, 'select only messages whose body contains this text'),
  begin: optional('b', time, 'select only messages that were dead-lettered at or after this time'),
  end: optional('e', time, 'select only messages that were dead-lettered at or before this time'),
};

function selectionOf({ id: ids, reason, tag, key, text, begin, end }: ValuesOf<typeof filterOptions>): DeadLetterSelection {
  const select = ({ message, reason: given = '' }: DeadLetter) =>
    reasonContains(given, reason ?? '') && (ids?.some((id) => hasId(message, id)) ?? true);
  return { tag, key, text, begin, end, select: (ids ?? reason) === undefined ? undefined : select };
}

/** Asks for the dead-letter topic first, because the list of groups needs a permission on the whole cluster. @throws NotFound */
async function assertGroupExists(session: Session, group: string): Promise<void> {
  if ((await findScope(session, {}, dlqTopic(group))).isEmpty) await assertGroup(session, group);
}

/** Looks at letters in every state, so that a command that is repeated succeeds. @throws NotFound */
async function assertLettersExist(session: Session, group: string, ids: readonly string[] = []): Promise<void> {
  let missing = ids;
  let cursor: string | undefined;
  const select = ({ message }: DeadLetter) => missing.some((id) => hasId(message, id));
  while (missing.length > 0) {
    const query = { select, cursor, limit: Math.min(missing.length, PAGE_SIZE), signal: session.signal };
    const page = await session.client.deadLetters().browse(group, query);
    const found = session.itemsOf(page);
    missing = missing.filter((id) => !found.some(({ message }) => hasId(message, id)));
    cursor = page.cursor;
    if (cursor !== undefined || missing.length === 0) continue;
    (await findScope(session, {}, dlqTopic(group))).assertPresent();
    throw new NotFound(`group ${group} has no dead letter with the id ${missing.join(', ')}`);
  }
}

/** Runs a change on the brokers that are present, and reports the others. Letters that were found by their ids need no other broker. */
async function changeLetters<R>(
  session: Session,
  { group, brokerName, id }: { readonly group: string; readonly brokerName?: string; readonly id?: readonly string[] },
  change: (brokerNames: readonly string[]) => Promise<R>,
): Promise<R> {
  const scope = await findScope(session, { brokerName }, dlqTopic(group));
  const result = await change(namesOf(id === undefined ? scope.masters : scope.readers));
  if (id === undefined) reportAbsent(session, scope);
  return result;
}

const deadLetterList = defineCommand({
  name: 'deadLetterList',
  summary: 'Show the number of dead letters in each group',
  options: { group: optional('g', name, 'show only this consumer group') },
  async run({ group: wanted }, session) {
    const letters = session.client.deadLetters();
    const counts = wanted === undefined ? session.itemsOf(await letters.counts()) : session.noted(await letters.list([wanted]));
    if (wanted !== undefined && counts[0]?.messages === 0) await assertGroupExists(session, wanted);
    return counts.map(({ group, messages, pending, lastAt }) => ({ group, messages, pending, lastTime: dateOf(lastAt) }));
  },
});

const reportOf = ({ message, originTopic, reason, state, stateAt }: DeadLetter) => ({
  messageId: message.messageId,
  offsetMessageId: message.offsetMessageId,
  originTopic,
  tags: message.tags,
  keys: message.keys,
  storeTime: dateOf(message.storeTimestamp),
  reconsumeTimes: message.reconsumeTimes,
  reason,
  ...bodyOf(message),
  state,
  stateTime: dateOf(stateAt),
});

const printDeadLetter = defineCommand({
  name: 'printDeadLetter',
  summary: 'Print dead letters with their failure reasons, newest first',
  options: {
    group: groupOption,
    ...filterOptions,
    state: optional('', oneOf('pending', 'resent', 'dismissed'), 'print only dead letters in this state'),
    maxNum: defaulted('m', integer(1), 'the maximum number of messages to print', 64),
  },
  async *run({ group, maxNum, state, ...filter }, session) {
    await assertLettersExist(session, group, filter.id);
    let left = maxNum;
    let cursor: string | undefined;
    do {
      const query = { ...selectionOf(filter), state, cursor, limit: Math.min(left, PAGE_SIZE), signal: session.signal };
      const page = await session.client.deadLetters().browse(group, query);
      for (const letter of session.itemsOf(page)) yield reportOf(letter);
      left -= page.items.length;
      cursor = page.cursor;
    } while (cursor !== undefined && left > 0);
    if (left === maxNum) throw new NotFound(`no matching dead letters were found for group ${group}`);
    if (cursor !== undefined)
      session.notice({ kind: 'truncated', source: group, message: `stopped after ${maxNum} messages; use -m to raise the limit` });
  },
});

function noteAged({ output }: Session, count: number | undefined, isAllowed = false): void {
  if (count === undefined || isAllowed) return;
  output.note(`${count} of the messages ${count === 1 ? 'is' : 'are'} more than a day old, so resending needs --allowAged`);
}

const resendDeadLetter = defineCommand({
  name: 'resendDeadLetter',
  summary: 'Resend dead letters',
  options: {
    group: groupOption,
    ...filterOptions,
    brokerName: brokerNameOption,
    to: defaulted(
      '',
      oneOf('group', 'topic'),
      'where to resend the messages: to this consumer group only, or to the original topic and all its subscribers',
      'group',
    ),
    allowAged: flag('', 'with --to topic, also resend messages that are more than a day old, which other groups may handle again'),
    rate: optional('r', integer(1), 'the maximum number of messages to resend per second'),
    maxNum: optional('m', integer(1), 'the maximum number of messages to resend'),
    all: flag('', 'include dead letters that have already been resent'),
    dryRun: flag('', 'count the messages without resending them'),
  },
  stopsGracefully: true,
  async run({ group, to, allowAged, rate, maxNum, all, dryRun, ...filter }, session) {
    await session.client.start();
    const letters = session.client.deadLetters();
    const [count] = await letters.list([group], { signal: session.signal });
    if (!count?.messages) await assertGroupExists(session, group);
    await assertLettersExist(session, group, filter.id);
    const [from, total] = all ? (['first', 'messages'] as const) : (['pending', 'pending'] as const);
    const advance = session.output.progress('dead letters', count?.[total] ?? 0);
    const resend = (brokerNames?: readonly string[]) =>
      letters.redrive(group, {
        brokerNames,
        ...selectionOf(filter),
        to,
        allowAged,
        from,
        ratePerSecond: rate,
        limit: maxNum,
        dryRun,
        signal: session.signal,
        onEach: () => advance(),
      });
    const { seen, redriven, left, unroutable, aged, ended, error } = await (dryRun && filter.brokerName === undefined
      ? resend()
      : changeLetters(session, { group, ...filter }, resend));
    noteAged(session, aged, allowAged);
    if (error !== undefined) session.fail(error);
    return {
      seen,
      [dryRun ? 'wouldResend' : 'resent']: redriven,
      filteredOut: left,
      unroutable,
      ended: ended === 'all' && session.hasFailures ? 'failed' : ended,
    };
  },
});

const stateCommand = (action: 'dismiss' | 'restore', result: string, summary: string) =>
  defineCommand({
    name: `${action}DeadLetter`,
    summary,
    options: {
      group: groupOption,
      ...filterOptions,
      brokerName: brokerNameOption,
      all: flag('', `${action} all dead letters in the group; required if no filter is given`),
    },
    stopsGracefully: true,
    async run({ group, all, ...filter }, session) {
      const selection = selectionOf(filter);
      if (!all && Object.values(selection).every((value) => value === undefined))
        throw new UsageError('select dead letters with a filter such as --id, or use --all');
      await session.client.start();
      await assertLettersExist(session, group, filter.id);
      const count = await changeLetters(session, { group, ...filter }, (brokerNames) =>
        session.client.deadLetters()[action](group, { ...selection, brokerNames, signal: session.signal }),
      );
      if (count === 0) await assertGroupExists(session, group);
      return { [result]: count };
    },
  });

const moveDeadLetter = defineCommand({
  name: 'moveDeadLetter',
  summary: 'Move the pending dead letters of a group to another group',
  options: {
    group: groupOption,
    destGroup: required('d', name, 'the group that gets the dead letters'),
    brokerName: brokerNameOption,
  },
  async run({ group, destGroup, brokerName }, session) {
    const { admin, client, signal } = session;
    const [from, to] = [admin.nameInCluster(group), admin.nameInCluster(destGroup)];
    if (from === to) throw new UsageError('specify two different groups');
    await client.start();
    for (const one of [group, destGroup]) await assertGroup(session, one, brokerName);
    const scope = await findScope(session, { brokerName }, dlqTopic(group));
    let moved = 0;
    for (const broker of scope.masters) moved += await admin.procedures.moveLetters(broker, from, to, { signal });
    reportAbsent(session, scope, 'repeat the command');
    return { moved };
  },
});

export const deadLetterCommands = [
  deadLetterList,
  printDeadLetter,
  resendDeadLetter,
  stateCommand('dismiss', 'dismissed', 'Dismiss pending dead letters so that they are not resent'),
  stateCommand('restore', 'restored', 'Restore dismissed dead letters to the pending state'),
  moveDeadLetter,
];
