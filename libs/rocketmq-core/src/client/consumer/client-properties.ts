import { type ConsumeType, VERSION, versionName } from '../../protocol/index.js';

interface ConsumerIdentity {
  readonly nameServers: readonly string[];
  readonly consumeType: ConsumeType;
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
}

/** The properties that the report of every consumer has, with the names that Java's tools read. */
export const clientProperties = ({ nameServers, consumeType, startedAt }: ConsumerIdentity): [string, string][] => [
  ['PROP_NAMESERVER_ADDR', nameServers.map((address) => `${address};`).join('')],
  ['PROP_CLIENT_VERSION', versionName(VERSION)],
  ['PROP_CONSUME_TYPE', consumeType],
  ['PROP_CONSUMER_START_TIMESTAMP', String(startedAt)],
];
