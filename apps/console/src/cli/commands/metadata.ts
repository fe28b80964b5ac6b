import { open, readFile, rm, stat } from 'node:fs/promises';
import type { ImportedItem } from 'rocketmq-core/client';
import { metadataKinds } from 'rocketmq-core/internal/client';
import type { MetadataExport } from 'rocketmq-core/internal/protocol';
import { assertDecoded, decodeText } from 'rocketmq-core/internal/runtime';
import { defineCommand, flag, optional, required, type ValuesOf } from '../definition/command.js';
import { UsageError } from '../definition/errors.js';
import { messageOf } from 'rocketmq-core/internal/base';
import type { Session } from '../definition/session.js';
import { listOf, name, oneOf } from '../definition/values.js';
import { brokerNameOption, type BrokerScope, onlyAbsent, reportAbsent } from './absent-brokers.js';
import { moveKeysOption } from './key-moves.js';
import { clusterOption, findBrokers } from './lookups.js';

/** The limit of the JSON reader. */
const FILE_SIZE_MAX = 64 * 1024 * 1024;
const TOO_LARGE = 'an export is limited to 64 MiB: split it with --brokerName or --only';

const file = { ...name, placeholder: 'file' };
const scopeOptions = {
  only: optional(
    '',
    { ...listOf(oneOf(...metadataKinds)), placeholder: 'kinds' },
    `the kinds of metadata to include, separated by commas: ${metadataKinds.join(', ')}`,
  ),
  clusterName: clusterOption,
  brokerName: brokerNameOption,
};

async function scopeOf({ only, clusterName, brokerName }: ValuesOf<typeof scopeOptions>, session: Session) {
  await findBrokers(session, { clusterName, brokerName });
  const progress = (unit: string, total: number) => session.output.progress(unit, total);
  return { only, cluster: clusterName, brokerName, progress, signal: session.signal };
}

/** The file has passwords. An existing one might be readable by others, so it is never reused. */
async function writeExport(path: string, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  if (bytes.length > FILE_SIZE_MAX) throw new UsageError(TOO_LARGE);
  const handle = await open(path, 'wx', 0o600).catch((error: unknown) => {
    throw new UsageError(`failed to create the export file (--to must be the path of a new file): ${messageOf(error)}`);
  });
  try {
    await handle.writeFile(bytes);
    await handle.datasync();
  } catch (error) {
    await rm(path);
    throw error;
  } finally {
    await handle.close();
  }
}

async function readExport(path: string, { admin, output }: Session): Promise<MetadataExport> {
  try {
    if ((await stat(path)).size > FILE_SIZE_MAX) throw new UsageError(TOO_LARGE);
    const text = decodeText(await readFile(path));
    assertDecoded(text);
    return admin.metadata.parse(text);
  } catch (error) {
    const mistakes = messageOf(error).split('\n');
    if (mistakes.length === 1) throw new UsageError(`failed to import ${path}: ${messageOf(error)}`);
    for (const mistake of mistakes) output.note(mistake);
    throw new UsageError(`failed to import ${path}: the file contains ${mistakes.length} errors`);
  }
}

/** Notes the rows that need attention. @returns the number of each outcome by table */
export function reportOutcomes(items: readonly ImportedItem[], session: Session): object[] {
  for (const { brokerName, table, name: row, outcome, reason } of items) {
    const subject = `${brokerName} ${table} ${row}`.trim();
    if (outcome === 'failed') session.fail(reason, subject);
    else if (reason !== undefined) session.output.note(`${subject}: ${outcome}: ${reason}`);
    else if (outcome === 'changed') session.output.note(`${subject}: ${outcome}`);
  }
  const counts = new Map<string, Record<ImportedItem['outcome'], number>>();
  for (const { table, outcome } of items) {
    const row = counts.get(table) ?? { created: 0, changed: 0, unchanged: 0, kept: 0, adjusted: 0, failed: 0 };
    row[outcome] += 1;
    counts.set(table, row);
  }
  return [...counts].map(([table, row]) => ({ table, ...row }));
}

const exportCommand = defineCommand({
  name: 'export',
  summary: 'Export topics, groups, offsets and users to a file',
  options: { to: required('', file, 'the JSON file to write, which must not exist yet'), ...scopeOptions },
  stopsGracefully: true,
  async run(values, session) {
    const onWarning = (text: string) => session.output.note(text);
    const onScope = (scope: BrokerScope) => reportAbsent(session, scope, `export it to another file with ${onlyAbsent(scope)}`);
    const metadata = await session.admin.metadata.export({ ...(await scopeOf(values, session)), onWarning, onScope });
    await writeExport(values.to, session.admin.metadata.stringify(metadata));
    return metadata.brokers.map((broker) => ({
      brokerName: broker.brokerName,
      ...Object.fromEntries(metadataKinds.map((kind) => [kind, broker[kind].length])),
    }));
  },
});

const importCommand = defineCommand({
  name: 'import',
  summary: 'Import topics, groups, offsets and users from a file',
  options: {
    from: required(
      '',
      file,
      'the file to import: the output of rocketmq export or mqadmin exportMetadata, or a broker metadata file such as topics.json',
    ),
    ...scopeOptions,
    dryRun: flag('', 'show what would be done without making any changes'),
    overwrite: flag('', 'also overwrite existing topics, groups, offsets and users whose values differ from those in the file'),
    moveKeys: moveKeysOption,
    forceOffsets: flag(
      '',
      'import consumer offsets unchanged even if the target queues contain different messages; groups may then skip messages',
    ),
  },
  async run({ from, dryRun, overwrite, forceOffsets, moveKeys, ...scope }, session) {
    const metadata = await readExport(from, session);
    const items = await session.admin.metadata.import(metadata, {
      ...(await scopeOf(scope, session)),
      dryRun,
      overwrite,
      forceOffsets,
      moveKeys,
      onScope: (brokers) => reportAbsent(session, brokers),
    });
    const counts = reportOutcomes(items, session);
    if (dryRun === true) session.output.note('this was a dry run: nothing was changed');
    return counts;
  },
});

export const metadataCommands = [exportCommand, importCommand];
