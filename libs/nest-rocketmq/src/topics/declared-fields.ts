// Removes the fields of a payload that its schema does not declare. A Standard Schema does not list its fields, so they are found by running it.
import { isDeepStrictEqual, types } from 'node:util';
import { isPromise } from 'rocketmq-core/internal/base';
import { isLiteral, jsonFormOf } from './snapshot.js';
import type { StandardSchema } from './standard-schema.js';

type Members = Record<string, unknown>;

const isObject = (value: unknown): value is Members => typeof value === 'object' && value !== null;

/** The members that a codec writes, or undefined for a value without any, such as a string, a Date or a Buffer. */
function membersOf(value: unknown): Members | undefined {
  const form = jsonFormOf(value);
  return isObject(form) && !ArrayBuffer.isView(form) ? form : undefined;
}

/** A suspect is a field that the schema's output lacks. It may be undeclared, but a transformation may also have renamed or consumed it. */
const isSuspect = (members: Members, key: string, output: unknown): boolean =>
  !Array.isArray(members) && !(isObject(output) && key in output) && members[key] !== undefined;

const memberOf = (output: unknown, key: string): unknown => (isObject(output) ? output[key] : undefined);

function hasSuspect(input: unknown, output: unknown): boolean {
  const members = input === output ? undefined : membersOf(input);
  if (members === undefined) return false;
  return Object.keys(members).some((key) => isSuspect(members, key, output) || hasSuspect(members[key], memberOf(output, key)));
}

interface Field {
  readonly key: string;
  readonly value: unknown;
  readonly isSuspect: boolean;
  isRead: boolean;
  probe?: Probe | undefined;
}

type IsRemoved = (suspect: Field, siblings: readonly Field[]) => boolean;

const dataProperty = (value: unknown) => ({ value, enumerable: true, configurable: true, writable: true });

/** A copy of an object that records which of its suspects are read. */
class Probe {
  readonly copy: object;
  private readonly fields: readonly Field[];

  constructor(
    private readonly input: unknown,
    members: Members,
    output: unknown,
  ) {
    this.copy = Array.isArray(members) ? [] : {};
    this.fields = Object.keys(members).map((key) => {
      const field: Field = { key, value: members[key], isSuspect: isSuspect(members, key, output), isRead: false };
      // A suspect is copied only when it is read, because the relations of an entity may form a cycle.
      const get = () => {
        if (!field.isRead) field.probe = probeOf(field.value, memberOf(output, key));
        field.isRead = true;
        return field.probe?.copy ?? field.value;
      };
      // Some libraries change a clone of their input.
      function set(this: object, value: unknown) {
        Object.defineProperty(this, key, dataProperty(value));
      }
      Object.defineProperty(this.copy, key, field.isSuspect ? { get, set, enumerable: true, configurable: true } : dataProperty(get()));
      return field;
    });
  }

  /** @returns the input itself if nothing is removed from it */
  without(isRemoved: IsRemoved): unknown {
    const { fields } = this;
    const kept = fields.filter((field) => !field.isSuspect || !isRemoved(field, fields));
    const entries = kept.map(({ key, value, probe }) => [key, probe === undefined ? value : probe.without(isRemoved)] as const);
    if (kept.length === fields.length && entries.every(([, value], at) => Object.is(value, fields[at]?.value))) return this.input;
    return Array.isArray(this.copy) ? Object.assign([], Object.fromEntries(entries)) : Object.fromEntries(entries);
  }

  get hasReadSuspect(): boolean {
    return this.fields.some(({ isSuspect, isRead, probe }) => (isSuspect && isRead) || probe?.hasReadSuspect === true);
  }
}

function probeOf(input: unknown, output: unknown): Probe | undefined {
  const members = membersOf(input);
  return members !== undefined && hasSuspect(input, output) ? new Probe(input, members, output) : undefined;
}

/**
 * Reads all of an output, so that an object that the schema has passed on without looking at it counts as read.
 * @returns false if the output may also have state that cannot be read, in a closure or in the private fields of a class
 */
function readWhole(value: unknown, seen = new Set<unknown>()): boolean {
  if (!isObject(value)) return typeof value !== 'function';
  if (seen.has(value) || types.isDate(value) || ArrayBuffer.isView(value)) return true;
  seen.add(value);
  const isCollection = types.isMap(value) || types.isSet(value);
  const members: unknown[] = isCollection ? [...value] : Object.values(value);
  const areKnown = members.map((member) => readWhole(member, seen)).every(Boolean);
  return areKnown && (isCollection || Array.isArray(value) || isLiteral(value));
}

/** Continues at once if the schema does, because the caller may change the payload after its call. A failure leads to the fallback. */
function afterValidation(schema: StandardSchema, input: unknown, fallback: unknown, next: (output: unknown) => unknown): unknown {
  const decide = (result: Awaited<ReturnType<StandardSchema['~standard']['validate']>>) =>
    result.issues === undefined ? next(result.value) : fallback;
  try {
    const result = schema['~standard'].validate(input);
    return isPromise(result) ? result.then(decide).catch(() => fallback) : decide(result);
  } catch {
    return fallback;
  }
}

/**
 * A field is undeclared if the schema never reads it, which does not depend on random defaults. A schema that copies its whole input reads every
 * field, so the remaining suspects are also removed if the output is the same without them.
 * @param output the schema's output for the payload
 * @returns the payload itself if all of its fields are declared, and a promise only if the schema is asynchronous
 */
export function declaredPartOf(payload: unknown, output: unknown, schema: StandardSchema): unknown {
  const probe = probeOf(payload, output);
  if (probe === undefined) return payload;
  return afterValidation(schema, probe.copy, payload, (probed) => {
    // Hidden state may hold an unread object, unless the output shows that this object was taken apart.
    if (!readWhole(probed)) return probe.without(({ isRead }, siblings) => !isRead && siblings.some(({ isSuspect }) => !isSuspect));
    const read = probe.without(({ isRead }) => !isRead);
    if (!probe.hasReadSuspect) return read;
    const least = probe.without(() => true);
    return afterValidation(schema, least, read, (again) => (isDeepStrictEqual(again, output) ? least : read));
  });
}
