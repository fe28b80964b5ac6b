// Body of REGISTER_BROKER: JSON, or deflated parts one after another, each with its length in front (big-endian):
//
//     | 4 size, DataVersion JSON | 4 topics, each: 4 size, topic text | 4 size, filterServerList JSON | 4 mappings, each: 4 size, JSON |
//     topic text: name read write perm filterType attributes, with spaces between. The mappings come from 5.0.0 on.
import { ByteReader, ByteWriter, OutOfBytes, ProtocolViolation } from '../../base/index.js';
import { smallBodyLimits } from '../json/json-reader.js';
import { compress, decompress } from '../message/compression.js';
import { VersionGate } from '../versions.js';
import { list, map, string } from './body-kinds.js';
import { DataVersion, encodeDataVersion, initialDataVersion } from './data-version.js';
import { always, bodyOf, defineBody, type Body, type BodyOf } from './define-body.js';
import { TopicConfigAndMappingSerializeWrapper, topicFilterTypes, TopicQueueMappingInfo, type TopicConfig } from './topic-config.js';

const emptyWrapper: TopicConfigAndMappingSerializeWrapper = {
  dataVersion: initialDataVersion,
  mappingDataVersion: initialDataVersion,
  topicConfigTable: new Map(),
  topicQueueMappingDetailMap: new Map(),
  topicQueueMappingInfoMap: new Map(),
};

export const RegisterBrokerBody = defineBody('RegisterBrokerBody', {
  filterServerList: always(list(string), []),
  topicConfigSerializeWrapper: always(TopicConfigAndMappingSerializeWrapper.kind, emptyWrapper),
});
export type RegisterBrokerBody = BodyOf<typeof RegisterBrokerBody>;
export const { encode: encodeRegisterBrokerBody } = RegisterBrokerBody;

const filterServers = bodyOf('filterServerList', list(string));
const attributesText = bodyOf('attributes', map(string));

/** At most nine digits, which always fit an int32. */
const topicText = /^([^ ]+) (-?\d{1,9}) (-?\d{1,9}) (-?\d{1,9}) ([A-Z_]+)(?: (.*))?$/s;

/** Limit of the inflated size. A topic takes about 60 bytes. */
const INFLATED_SIZE_MAX = 64 * 1024 * 1024;
/** A broker's own file of 64 MiB holds fewer topics. */
const TOPICS_MAX = 500_000;
/** For all JSON of a compressed registration together. Equal attributes count once, and the mapping of a static topic takes about 150 bytes. */
const JSON_SIZE_MAX = 4 * 1024 * 1024;

/** Decodes the many small texts of a compressed registration under one limit. */
class JsonParts {
  private readonly attributes = new Map<string, TopicConfig['attributes']>();
  private size = 0;

  decode<T>(body: Body<T>, source: Buffer): T {
    this.size += source.length;
    if (this.size > JSON_SIZE_MAX) throw new ProtocolViolation(`the registration contains more than ${JSON_SIZE_MAX} bytes of JSON`);
    return body.decode(source, smallBodyLimits);
  }

  attributesOf(text: string): TopicConfig['attributes'] {
    const json = text === '' || text === 'null' ? '{}' : text;
    const attributes = this.attributes.get(json) ?? this.decode(attributesText, Buffer.from(json));
    this.attributes.set(json, attributes);
    return attributes;
  }
}

/** Encodes the compressed form, which lacks topicSysFlag, order and the mapping details. As Java: RegisterBrokerBody.encode(true). */
export function encodeCompressedRegisterBrokerBody(body: RegisterBrokerBody): Buffer {
  const { dataVersion, topicConfigTable, topicQueueMappingInfoMap } = body.topicConfigSerializeWrapper;
  const out = new ByteWriter(4096);
  const part = (bytes: Buffer) => out.int32(bytes.length).append(bytes);
  part(encodeDataVersion(dataVersion));
  out.int32(topicConfigTable.size);
  for (const topic of topicConfigTable.values()) part(Buffer.from(printTopic(topic)));
  part(filterServers.encode(body.filterServerList));
  out.int32(topicQueueMappingInfoMap.size);
  for (const mapping of topicQueueMappingInfoMap.values()) part(TopicQueueMappingInfo.encode(mapping));
  return compress(out.finish(), 'zlib', 9);
}

/**
 * @param traits compressed: as the header says; version: MQVersion of the sender
 * @throws ProtocolViolation
 */
export function decodeRegisterBrokerBody(
  source: Buffer | undefined,
  traits: { compressed?: boolean; version?: number; inflatedSizeMax?: number } = {},
): RegisterBrokerBody {
  if (traits.compressed !== true || source === undefined) return RegisterBrokerBody.decode(source);
  const inflated = decompress(source, 'zlib', traits.inflatedSizeMax ?? INFLATED_SIZE_MAX);
  try {
    return decodeParts(new ByteReader(inflated), (traits.version ?? 0) >= VersionGate.MAPPING_IN_REGISTRATION);
  } catch (error) {
    if (error instanceof OutOfBytes) throw new ProtocolViolation(`truncated registration: ${error.message}`);
    throw error;
  }
}

function decodeParts(reader: ByteReader, withMappings: boolean): RegisterBrokerBody {
  const part = () => reader.slice(reader.int32());
  const json = new JsonParts();
  const dataVersion = json.decode(DataVersion, part());
  const topicConfigTable = new Map<string, TopicConfig>();
  for (let left = reader.int32(); left > 0; left--) {
    if (topicConfigTable.size === TOPICS_MAX) throw new ProtocolViolation(`the registration has more than ${TOPICS_MAX} topics`);
    const topic = parseTopic(part().toString('utf8'), json);
    topicConfigTable.set(topic.topicName, topic);
  }
  const filterServerList = json.decode(filterServers, part());
  const topicQueueMappingInfoMap = new Map<string, TopicQueueMappingInfo>();
  for (let left = withMappings ? reader.int32() : 0; left > 0; left--) {
    const mapping = json.decode(TopicQueueMappingInfo, part());
    if (mapping.topic !== undefined) topicQueueMappingInfoMap.set(mapping.topic, mapping);
  }
  return { filterServerList, topicConfigSerializeWrapper: { ...emptyWrapper, dataVersion, topicConfigTable, topicQueueMappingInfoMap } };
}

/** As Java: TopicConfig.encode. */
function printTopic({ topicName, readQueueNums, writeQueueNums, perm, topicFilterType, attributes }: TopicConfig): string {
  return [topicName, readQueueNums, writeQueueNums, perm, topicFilterType, attributesText.encode(attributes).toString()].join(' ');
}

/** As Java: TopicConfig.decode, but attributes may contain spaces. */
function parseTopic(text: string, json: JsonParts): TopicConfig {
  const [, topicName = '', read, write, perm, filterType, attributes = ''] = topicText.exec(text) ?? [];
  const topicFilterType = topicFilterTypes.find((type) => type === filterType);
  if (topicFilterType === undefined) throw new ProtocolViolation(`invalid topic entry: ${text.slice(0, 100)}`);
  return {
    topicName,
    readQueueNums: Number(read),
    writeQueueNums: Number(write),
    perm: Number(perm),
    topicFilterType,
    topicSysFlag: 0,
    order: false,
    attributes: json.attributesOf(attributes),
  };
}
