import protobuf from 'protobufjs';
import * as enums from '../src/wire/enums.js';
import { schema } from '../src/wire/schema.js';
import { publishedDefinitions } from './kit/published.js';

const published = publishedDefinitions();

function ruleOf(field: protobuf.Field): string[] {
  if (field.map || field.repeated) return [field.map ? 'map' : 'repeated'];
  return field.partOf !== null && !(field.resolvedType instanceof protobuf.Type) ? ['optional'] : [];
}

/** Lite topics are refused by the field of a message, and no proxy asks its clients to reconnect. */
const isLeftOut = (type: string, field: string) => type !== 'SystemProperties' && /lite|reconnect/i.test(field);

describe('the schema and the published definitions', () => {
  it.each(Object.entries(schema).filter(([name]) => !name.startsWith('HealthCheck')))('agree on the message %s', (name, fields) => {
    const theirs = published.lookupType(name).fieldsArray.filter((field) => !isLeftOut(name, field.name));
    expect(fields).toEqual(
      Object.fromEntries(theirs.map((field) => [field.name, [field.id, field.resolvedType?.name ?? field.type, ...ruleOf(field)]])),
    );
  });

  it.each(Object.entries(enums))('agree on the enum %s', (name, values) => {
    expect(Object.entries(values)).toEqual(Object.entries(published.lookupEnum(name).values).filter(([, value]) => value !== 0));
  });
});
