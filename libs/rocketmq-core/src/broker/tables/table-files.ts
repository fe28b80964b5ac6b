// The tables in config/ that clients and administrators change. docs/formats/json-files.md
import {
  ConsumerOffsetSerializeWrapper,
  decodePopTable,
  floorOf,
  GroupChanges,
  initialDataVersion,
  MessageRequestModeSerializeWrapper,
  SubscriptionGroupWrapper,
  TopicChanges,
  TopicConfigSerializeWrapper,
} from '../../protocol/index.js';
import { JournaledFile, JsonFile, type FileSystem } from '../../runtime/index.js';
import type { GroupSnapshot, GroupTable } from './group-table.js';
import { offsetBody, withFloorsWithin, type OffsetSnapshot } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import { replaceRows } from '../offsets/replace-rows.js';
import type { RequestModeTable } from './request-mode-table.js';
import type { TopicSnapshot, TopicTable } from './topic-table.js';

const pretty = { pretty: true };

/** topics.json and its journal. Attributes that this release does not know are kept. */
export const topicFile = (files: FileSystem, storeRoot: string, table: TopicTable): JournaledFile<TopicSnapshot> =>
  new JournaledFile({
    files,
    path: `${storeRoot}/config/topics.json`,
    addsChecksum: true,
    parse(text) {
      const { dataVersion, topicConfigTable: topics } = TopicConfigSerializeWrapper.decode(text);
      return { dataVersion, topics };
    },
    changes: () => TopicChanges.encode(table.changesOf(table.takeChangedNames())).toString(),
    apply(saved, lines) {
      let { dataVersion } = saved;
      const topics = new Map(saved.topics);
      for (const line of lines) {
        const changes = TopicChanges.decode(line);
        replaceRows(topics, changes.changed, changes.topicConfigTable);
        ({ dataVersion } = changes);
      }
      return { dataVersion, topics };
    },
  });

/** The table as it is at the time of the call. */
export function topicText(table: TopicTable): Iterable<Buffer> {
  const { dataVersion, topics } = table.snapshot();
  // A copy, because a list of topics is created as a whole or not at all.
  return TopicConfigSerializeWrapper.pieces({ dataVersion, topicConfigTable: new Map(topics) }, pretty);
}

/** subscriptionGroup.json and its journal. Attributes that this release does not know are kept. */
export const groupFile = (files: FileSystem, storeRoot: string, table: GroupTable): JournaledFile<GroupSnapshot> =>
  new JournaledFile({
    files,
    path: `${storeRoot}/config/subscriptionGroup.json`,
    addsChecksum: true,
    parse(text) {
      const { dataVersion, subscriptionGroupTable: groups, forbiddenTable: forbidden } = SubscriptionGroupWrapper.decode(text);
      return { dataVersion, groups, forbidden };
    },
    changes: () => GroupChanges.encode(table.changesOf(table.takeChangedNames())).toString(),
    apply(saved, lines) {
      let { dataVersion } = saved;
      const [groups, forbidden] = [new Map(saved.groups), new Map(saved.forbidden)];
      for (const line of lines) {
        const changes = GroupChanges.decode(line);
        replaceRows(groups, changes.changed, changes.subscriptionGroupTable);
        replaceRows(forbidden, changes.changed, changes.forbiddenTable);
        ({ dataVersion } = changes);
      }
      return { dataVersion, groups, forbidden };
    },
  });

export function groupText(table: GroupTable): Iterable<Buffer> {
  const { dataVersion, groups, forbidden } = table.snapshot();
  const rows = { subscriptionGroupTable: new Map(groups), forbiddenTable: new Map(forbidden) };
  return SubscriptionGroupWrapper.pieces({ dataVersion, ...rows }, pretty);
}

/** messageRequestMode.json. */
export const modeFile = (files: FileSystem, storeRoot: string): JsonFile<MessageRequestModeSerializeWrapper> =>
  new JsonFile({
    files,
    path: `${storeRoot}/config/messageRequestMode.json`,
    addsChecksum: true,
    parse: (text) => MessageRequestModeSerializeWrapper.decode(text),
  });

export const modeText = (table: RequestModeTable): Iterable<Buffer> => MessageRequestModeSerializeWrapper.pieces(table.snapshot(), pretty);

function decodeOffsets(text: string | Buffer | undefined): OffsetSnapshot {
  // Releases before 5.0 wrote no version.
  const { dataVersion = initialDataVersion, offsetTable, pendingResetTable, popTable } = ConsumerOffsetSerializeWrapper.decode(text);
  const snapshot = { dataVersion, offsets: offsetTable, resets: pendingResetTable };
  const pop = popTable && decodePopTable(popTable);
  return pop === undefined ? snapshot : { ...snapshot, pop };
}

/** The answer of another replica. Its rows count, because a master may hold their offsets back. */
export const parseReplicaOffsets = (body: Buffer | undefined): OffsetSnapshot => withFloorsWithin(decodeOffsets(body), Infinity);

export function parseOffsets(text: string | Buffer | undefined): OffsetSnapshot {
  const snapshot = decodeOffsets(text);
  const { pop, offsets } = snapshot;
  if (pop === undefined) return snapshot;
  // An offset that an operator has edited counts as a reset.
  const entries = pop.entries.filter((entry) => floorOf(entry) === offsets.get(keyOf(entry.topic, entry.group))?.get(entry.queueId));
  return { ...snapshot, pop: { ...pop, entries } };
}

/** consumerOffset.json. */
export const offsetFile = (files: FileSystem, storeRoot: string): JsonFile<OffsetSnapshot> =>
  new JsonFile({ files, path: `${storeRoot}/config/consumerOffset.json`, addsChecksum: true, parse: parseOffsets });

/** Offsets that are committed while the text is written may be in it. */
export function offsetText(snapshot: OffsetSnapshot): Iterable<Buffer> {
  return ConsumerOffsetSerializeWrapper.pieces(offsetBody(snapshot), pretty);
}
