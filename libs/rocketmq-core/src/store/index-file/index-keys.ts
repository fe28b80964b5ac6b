import {
  javaHashCode,
  javaHashOn,
  KnownProperty,
  PropertyName,
  propertyOf,
  PropertyReader,
  ROOT_ID,
  transactionType,
  type InspectedRecord,
  type PropertyBytes,
} from '../../protocol/index.js';

/** Type of a key: the unique id of a message, one of its keys, its tags, or the root of its chain. As Java, which has no roots: MessageConst.INDEX_*_TYPE. */
export type IndexType = 'unique' | 'key' | 'tag' | 'root';

const KEY_SEPARATOR = ' ';
const marks: Readonly<Record<IndexType, string>> = { unique: '', key: '', tag: 'T#', root: 'R#' };
const KEY_SEPARATOR_BYTE = KEY_SEPARATOR.charCodeAt(0);

/** As Java: IndexFile.indexKeyHashMethod. */
function positiveHash(hash: number): number {
  return hash === -0x80000000 ? 0 : Math.abs(hash);
}

/** @returns the hash stored in an entry. As Java: IndexService.buildKey */
export function indexHash(topic: string, key: string, type: IndexType): number {
  return positiveHash(javaHashCode(`${topic}#${marks[type]}${key}`));
}

/** Rolled-back transactional messages are not indexed. */
export const isIndexed = ({ sysFlag }: { readonly sysFlag: number }): boolean => transactionType(sysFlag) !== 'rollback';

/**
 * Computes the hashes of all keys of a record: its root, its id, its keys and its tags. As Java: IndexService.buildIndex (5.4 and later).
 *
 * This runs for every append, so it creates no strings. A Java string hash can be continued from the
 * hash of a prefix, so the hash of the topic is kept between records.
 */
export class KeyHasher {
  private topic = '';
  private topicHash = 0;
  private tagMarkHash = 0;
  private readonly reader = new PropertyReader();

  hashesOf(record: InspectedRecord): readonly number[] {
    return this.hashes(record.topic, record.scanProperties(this.reader));
  }

  hashes(topic: string, properties: PropertyBytes): readonly number[] {
    if (topic !== this.topic) {
      this.topic = topic;
      this.topicHash = javaHashCode(`${topic}#`);
      this.tagMarkHash = javaHashOn(this.topicHash, marks.tag, 0, marks.tag.length);
    }
    const { UNIQ_KEY, KEYS, TAGS } = KnownProperty;
    const { topicHash } = this;
    const hashes: number[] = [];
    // The root comes first, because recovery verifies the last entry of a record, and an index may have been written without roots.
    if (properties.has(KnownProperty.ROOT_ID))
      hashes.push(valueHash(javaHashOn(topicHash, marks.root, 0, marks.root.length), properties, KnownProperty.ROOT_ID));
    if (properties.has(UNIQ_KEY)) hashes.push(valueHash(topicHash, properties, UNIQ_KEY));
    const { bytes } = properties.memory;
    const keysEnd = properties.endOf(KEYS);
    for (let at = properties.startOf(KEYS); at < keysEnd; at++) {
      const from = at;
      while (at < keysEnd && bytes[at] !== KEY_SEPARATOR_BYTE) at += 1;
      if (at > from) hashes.push(positiveHash(properties.hashOn(topicHash, from, at)));
    }
    if (properties.has(TAGS)) hashes.push(valueHash(this.tagMarkHash, properties, TAGS));
    return hashes;
  }
}

function valueHash(prefixHash: number, properties: PropertyBytes, property: KnownProperty): number {
  return positiveHash(properties.hashOn(prefixHash, properties.startOf(property), properties.endOf(property)));
}

/** Whether the record has the requested key, and not just a key with the same hash. */
export function hasIndexKey(
  record: { readonly topic: string; readonly properties: string },
  query: { topic: string; key: string; type: IndexType },
) {
  const { topic, key, type } = query;
  if (record.topic !== topic) return false;
  if (type === 'root') return propertyOf(record.properties, ROOT_ID) === key;
  if (type === 'tag') return propertyOf(record.properties, PropertyName.TAGS) === key;
  // As in Java's index, ids and keys share a namespace: a query for one finds the other.
  if (propertyOf(record.properties, PropertyName.UNIQ_KEY) === key) return true;
  return propertyOf(record.properties, PropertyName.KEYS)?.split(KEY_SEPARATOR).includes(key) === true;
}
