// deletedTopics.json: which messages of the log belong to topics that were deleted. docs/formats/json-files.md
import { JsonFile, type FileSystem } from '../../runtime/index.js';

/** Physical offset of the last deletion by topic. Messages of the topic before this offset are deleted. */
export type DeletionEnds = ReadonlyMap<string, number>;

export const deletionPath = (storeRoot: string): string => `${storeRoot}/deletedTopics.json`;

export const deletionFile = (files: FileSystem, storeRoot: string): JsonFile<DeletionEnds> =>
  new JsonFile({ files, path: deletionPath(storeRoot), parse: readDeletions, addsChecksum: true });

export function printDeletions(ends: DeletionEnds): string {
  return JSON.stringify({ deletedBefore: Object.fromEntries(ends) }, undefined, '\t');
}

function readDeletions(text: string): DeletionEnds {
  const { deletedBefore } = JSON.parse(text) as { readonly deletedBefore?: unknown };
  if (typeof deletedBefore !== 'object' || deletedBefore === null) throw new Error('deletedBefore is missing');
  return new Map(
    Object.entries(deletedBefore).map(([topic, end]) => {
      if (!Number.isSafeInteger(end) || end < 0) throw new Error(`invalid physical offset for ${topic}`);
      return [topic, end as number];
    }),
  );
}

/** Whether the message existed when its topic was deleted. */
export const isDeleted = (ends: DeletionEnds, message: { readonly topic: string; readonly physicalOffset: number }): boolean =>
  message.physicalOffset < (ends.get(message.topic) ?? 0);
