import { ProtocolViolation } from '../../base/index.js';
import { type JsonLimits, readJson, smallBodyLimits } from '../json/json-reader.js';
import { followReferences } from '../json/json-references.js';
import { JsonObject, type JsonValue } from '../json/json-value.js';
import { type JsonStyle, JsonWriter } from '../json/json-writer.js';
import { type BodyKind, respelling, runAll } from './body-kinds.js';
import type { NoInfer } from '../../base/index.js';

/** One field of a body. `fallback` is the initial value in Java's class. */
export interface BodyField<T> {
  readonly kind: BodyKind<T>;
  /** Whether it is always written. */
  readonly always: boolean;
  readonly fallback: T | undefined;
  /** A second name that is accepted when reading and never written. */
  readonly alias?: string;
}

export interface DefaultedField<T> extends BodyField<T> {
  readonly always: true;
  readonly fallback: T;
}

/** A field that is always written. `fallback` replaces it when a peer omits it. */
export const always = <T>(kind: BodyKind<T>, fallback: NoInfer<T>, alias?: string): DefaultedField<T> => ({
  kind,
  always: true,
  fallback,
  alias,
});
/** A field that is null in Java until it is set. It is omitted when undefined. */
export const maybe = <T>(kind: BodyKind<T>, alias?: string): BodyField<T> => ({ kind, always: false, fallback: undefined, alias });

// The fields have different value types. BodyOf recovers them.
// eslint-disable-next-line @typescript-eslint/no-explicit-any
export type BodyFields = Readonly<Record<string, BodyField<any>>>;
type ValueOf<F> = F extends { readonly kind: BodyKind<infer T> } ? T : never;
type AlwaysKeys<F extends BodyFields> = { [K in keyof F]: F[K] extends { readonly always: true } ? K : never }[keyof F];

export type Fielded<F extends BodyFields> = { readonly [K in AlwaysKeys<F>]: ValueOf<F[K]> } & {
  readonly [K in Exclude<keyof F, AlwaysKeys<F>>]?: ValueOf<F[K]>;
};

export interface ObjectKind<F extends BodyFields> extends BodyKind<Fielded<F>> {
  readonly type: 'object';
  readonly fields: F;
}

interface FieldRow {
  readonly name: string;
  readonly quoted: string;
  readonly field: BodyField<unknown>;
}

/** An object whose fields are written in alphabetical order, as fastjson writes them. Unknown fields are skipped when read. */
function object<const F extends BodyFields>(fields: F): ObjectKind<F> {
  const names = Object.keys(fields).sort();
  const rows = names.map((name): FieldRow => ({ name, quoted: `${JSON.stringify(name)}:`, field: fields[name] as BodyField<unknown> }));
  let respell: ReturnType<typeof respelling> | undefined;
  function* steps(value: Fielded<F>, out: JsonWriter) {
    out.open('{');
    for (const { name, quoted, field } of rows) {
      const one = (value as Readonly<Record<string, unknown>>)[name];
      if (one === undefined) continue;
      out.name(quoted);
      if (field.kind.steps === undefined) field.kind.write(one, out);
      else yield* field.kind.steps(one, out);
    }
    out.close('}');
  }
  return {
    type: 'object',
    fields,
    read(json, at) {
      if (json === null || json === '') return undefined;
      if (!(json instanceof JsonObject)) throw new ProtocolViolation(`field ${at} is not an object`);
      respell ??= respelling(rows.flatMap(({ name, field }) => [name, field.alias ?? name]));
      return readFields(rows, respell(json)) as Fielded<F>;
    },
    write: (value, out) => runAll(steps(value, out)),
    steps,
  };
}

function readFields(rows: readonly FieldRow[], json: JsonObject): Record<string, unknown> {
  // The keys come from the rows, never from the text, so a peer cannot set `__proto__`.
  const value: Record<string, unknown> = {};
  for (const { name, field } of rows) {
    const present = json.get(name) ?? (field.alias === undefined ? undefined : json.get(field.alias));
    const one = present === undefined ? field.fallback : (field.kind.read(present, name) ?? field.fallback);
    if (one !== undefined) value[name] = one;
  }
  return value;
}

/** A body, with the functions that encode and decode it. */
export interface Body<T> {
  /** The name of Java's class. */
  readonly name: string;
  readonly kind: BodyKind<T>;
  readonly encode: (value: T, style?: JsonStyle) => Buffer;
  /** The same bytes, encoded piece by piece as they are read, so that a large table does not hold up the event loop. */
  readonly pieces: (value: T, style?: JsonStyle) => Iterable<Buffer>;
  /** @throws ProtocolViolation when the body is missing or has another structure */
  readonly decode: (source: Buffer | string | undefined, limits?: Partial<JsonLimits>) => T;
}

export type BodyOf<B> = B extends { readonly kind: BodyKind<infer T> } ? T : never;

/** Small enough to be encoded within a millisecond. */
const PIECE_LENGTH = 32 * 1024;

interface Traits {
  /** Whether to resolve the `$ref` that fastjson 1 writes into this body. */
  readonly references?: boolean;
  readonly limits?: Partial<JsonLimits>;
}

/** Defines a body that is not a JSON object; see `defineBody`. */
export function bodyOf<T>(name: string, kind: BodyKind<T>, traits: Traits = {}): Body<T> {
  function* pieces(value: T, style?: JsonStyle) {
    const out = new JsonWriter(style);
    const steps = kind.steps?.(value, out) ?? [kind.write(value, out)];
    for (const step of steps) {
      void step;
      if (out.length >= PIECE_LENGTH) yield out.take();
    }
    yield out.take();
  }
  return {
    name,
    kind,
    pieces,
    // In pieces, too: the text of a writer consists of many small ones, and a long chain of them is costly to join.
    encode: (value, style) => Buffer.concat([...pieces(value, style)]),
    decode(source, limits = traits.limits) {
      if (source === undefined || source.length === 0) throw new ProtocolViolation(`expected ${name}, but there is no body`);
      const json: JsonValue = readJson(source, limits);
      const value = kind.read(traits.references === true ? followReferences(json) : json, name);
      if (value === undefined) throw new ProtocolViolation(`expected ${name}, but found null`);
      return value;
    },
  };
}

export function defineBody<const F extends BodyFields>(name: string, fields: F, traits: Traits = {}): Body<Fielded<F>> {
  return bodyOf(name, object(fields), traits);
}

/** Defines a body that servers accept from their clients, and that is no table. */
export function defineSmallBody<const F extends BodyFields>(name: string, fields: F, traits: Traits = {}): Body<Fielded<F>> {
  return defineBody(name, fields, { ...traits, limits: smallBodyLimits });
}
