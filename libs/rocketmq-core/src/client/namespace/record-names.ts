import { type MessageExt, NAME_END, parseProperties, printProperties, PropertyName } from '../../protocol/index.js';
import { DEAD_LETTER_ORIGIN } from '../reserved-names.js';
import type { Namespace } from './namespace.js';

export type Rename = (name: string) => string;

/** Properties that have the name of a topic or group. */
const nameProperties = [PropertyName.RETRY_TOPIC, PropertyName.PGROUP, PropertyName.DLQ_ORIGIN_TOPIC, DEAD_LETTER_ORIGIN] as const;

/** Changes the names in the properties of a message to send. Most messages have none, and their text stays as it is. */
export function renamedProperties(text: string, rename: Rename): string {
  if (!nameProperties.some((name) => text.includes(name + NAME_END))) return text;
  return printProperties(renamed(parseProperties(text), rename));
}

function renamed(properties: ReadonlyMap<string, string>, rename: Rename): ReadonlyMap<string, string> {
  const copy = new Map(properties);
  for (const name of nameProperties) {
    const value = copy.get(name);
    if (value !== undefined) copy.set(name, rename(value));
  }
  return copy;
}

/** Gives a received message the names that the application knows. Changes the message itself: a copy would have to read all of its fields. */
export function withoutNamespace<M extends MessageExt>(message: M, namespace: Namespace | undefined): M {
  if (namespace === undefined) return message;
  const remove = (name: string) => namespace.remove(name);
  const { topic } = message;
  Object.defineProperty(message, 'topic', { value: remove(topic) });
  // Other messages have no names in their properties: they were neither handed back nor sent in a transaction.
  if (topic.startsWith('%') || message.properties.has(PropertyName.PGROUP)) {
    Object.defineProperty(message, 'properties', { value: renamed(message.properties, (name) => namespace.removeAll(name)) });
  }
  return message;
}
