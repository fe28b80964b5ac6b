import { randomUUID } from 'node:crypto';
import { type Codec, type Encoded, type IncomingAbout, type OutgoingAbout, utf8Text } from './codec.js';
import { parseJson } from './json-reading.js';
import { jsonBytes } from './json-writing.js';
import { hasNumberMark } from './number-mark.js';

/** An event of CloudEvents 1.0. Further members with string values are extension attributes. */
export interface CloudEvent<T = unknown> {
  readonly specversion: '1.0';
  readonly id: string;
  readonly source: string;
  readonly type: string;
  readonly subject?: string;
  /** Time of the event, RFC 3339. */
  readonly time?: string;
  readonly datacontenttype?: string;
  readonly dataschema?: string;
  readonly data: T;
  readonly [extension: string]: unknown;
}

export interface CloudEventsOptions {
  /** The `source` of events without one: a URI of the sending service. */
  readonly source: string;
  /** The `type` of events without one. Default `topic.tag`, or `topic` without a tag. */
  readonly type?: string | ((about: OutgoingAbout) => string);
  /**
   * `binary` (default): the attributes are in the properties `CE_<name>`, and the data is the body. `structured`: the body is the whole event as
   * JSON.
   */
  readonly mode?: 'binary' | 'structured';
  /**
   * What senders pass and handlers get: the `data` (default), or the `event` with its attributes. Senders may omit attributes that have a default.
   */
  readonly payload?: 'data' | 'event';
}

const PREFIX = 'CE_';
const STRUCTURED_TYPE = 'application/cloudevents+json';
// The name that the Java SDK gives to the property of `datacontenttype`.
const CONTENT_TYPE = 'CE_contenttype';

type Attributes = Record<string, unknown>;

export const cloudEventDecoders = {
  event: { decode: decodeEvent },
  data: { decode: (body: Buffer, message: IncomingAbout): unknown => decodeEvent(body, message).data },
};

/** A codec for CloudEvents 1.0 with JSON data. It reads both modes, whichever `mode` it writes. */
export function cloudEventsCodec(options: CloudEventsOptions): Codec {
  const wantsEvent = options.payload === 'event';
  return {
    encode: (payload, about) => {
      const given = wantsEvent ? (payload as Attributes) : { data: payload };
      const event = { ...defaultsOf(options, about), ...given };
      return options.mode === 'structured' ? encodeStructured(event) : encodeBinary(event);
    },
    ...cloudEventDecoders[wantsEvent ? 'event' : 'data'],
  };
}

function defaultsOf({ source, type }: CloudEventsOptions, about: OutgoingAbout): Attributes {
  const named = typeof type === 'function' ? type(about) : type;
  return {
    specversion: '1.0',
    id: randomUUID(),
    source,
    type: named ?? (about.tag === undefined ? about.topic : `${about.topic}.${about.tag}`),
    time: new Date().toISOString(),
    datacontenttype: 'application/json',
  };
}

function encodeStructured(event: Attributes): Encoded {
  return { body: jsonBytes(event), properties: { [CONTENT_TYPE]: STRUCTURED_TYPE } };
}

function encodeBinary({ data, ...attributes }: Attributes): Encoded {
  const named = Object.entries(attributes).filter(([, value]) => value !== undefined && value !== '');
  return {
    body: jsonBytes(data),
    properties: Object.fromEntries(named.map(([name, value]) => [`${PREFIX}${name}`, textOf(name, value)])),
  };
}

function textOf(name: string, value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  if (value instanceof Date) return value.toISOString();
  throw new TypeError(`the CloudEvent attribute ${name} must be a string, number, boolean or Date`);
}

function decodeEvent(body: Buffer, { properties }: IncomingAbout): CloudEvent {
  const parsed = parseJson(utf8Text(body).trimStart(), hasNumberMark(body, { properties }));
  if (!properties.has(`${PREFIX}specversion`)) return decodeStructured(parsed);
  const attributes: [string, unknown][] = [];
  for (const [name, value] of properties) {
    if (name === CONTENT_TYPE) attributes.push(['datacontenttype', value]);
    else if (name.startsWith(PREFIX)) attributes.push([name.slice(PREFIX.length), value]);
  }
  return checked({ ...Object.fromEntries(attributes), data: parsed });
}

function decodeStructured(parsed: unknown): CloudEvent {
  if (typeof parsed !== 'object' || parsed === null) throw new TypeError('the message is not a CloudEvent: its body is not an object');
  return checked(parsed as Attributes);
}

function checked(event: Attributes): CloudEvent {
  const missing = ['id', 'source', 'type', 'specversion'].filter((name) => typeof event[name] !== 'string');
  if (missing.length > 0) throw new TypeError(`the message is not a CloudEvent: it is missing ${missing.join(', ')}`);
  if (event.specversion !== '1.0') throw new TypeError(`CloudEvents version ${String(event.specversion)} is not supported: expected 1.0`);
  return { data: undefined, ...event } as unknown as CloudEvent;
}
