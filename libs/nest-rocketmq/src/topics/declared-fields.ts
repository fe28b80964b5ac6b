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
  /** Whether the schema has listed the keys of this field's object, as it does in order to copy that object. */
  isListed: boolean;
  probe?: Probe | undefined;
}

const OMITTED = Symbol('omitted');
/** A value that no type accepts. */
const FOREIGN = Symbol('foreign');

/** @returns what takes the place of the suspect, or undefined to keep it */
type Change = (suspect: Field, siblings: readonly Field[]) => typeof OMITTED | typeof FOREIGN | undefined;

const dataProperty = (value: unknown) => ({ value, enumerable: true, configurable: true, writable: true });

/** An assignment to `__proto__` would change the prototype, but defining every field makes an object many times slower. */
function put(members: Members, key: string, value: unknown): void {
  if (key === '__proto__') Object.defineProperty(members, key, dataProperty(value));
  else members[key] = value;
}

/**
 * A copy of an object that records what a schema looks at. If the object has suspects, the copy is a proxy with this probe as its handler, because
 * a schema can also depend on a field without reading its value, by listing the keys or by asking for one of them.
 */
class Probe implements ProxyHandler<Members> {
  readonly copy: object;
  private readonly fields: Field[] = [];
  /** The suspects that the schema has not overwritten. */
  private readonly suspects = new Map<PropertyKey, Field>();

  constructor(
    private readonly input: unknown,
    members: Members,
    private readonly output: unknown,
  ) {
    const copy = (Array.isArray(members) ? [] : {}) as Members;
    for (const key of Object.keys(members)) {
      const value = members[key];
      const field: Field = { key, value, isSuspect: isSuspect(members, key, output), isRead: false, isListed: false, probe: undefined };
      this.fields.push(field);
      // A suspect is copied only when it is read, because the relations of an entity may form a cycle.
      if (field.isSuspect) this.suspects.set(key, field);
      put(copy, key, field.isSuspect ? value : this.read(field));
    }
    this.copy = this.suspects.size > 0 ? new Proxy(copy, this) : copy;
  }

  get(copy: Members, key: string): unknown {
    const field = this.suspects.get(key);
    return field === undefined ? copy[key] : this.read(field);
  }

  defineProperty(copy: Members, key: string, descriptor: PropertyDescriptor): boolean {
    this.suspects.delete(key);
    return Reflect.defineProperty(copy, key, descriptor);
  }

  set(copy: Members, key: string, value: unknown): boolean {
    return this.defineProperty(copy, key, dataProperty(value));
  }

  deleteProperty(copy: Members, key: string): boolean {
    this.suspects.delete(key);
    return Reflect.deleteProperty(copy, key);
  }

  has(copy: Members, key: string): boolean {
    this.ask(key);
    return key in copy;
  }

  getOwnPropertyDescriptor(copy: Members, key: string): PropertyDescriptor | undefined {
    const field = this.ask(key);
    if (field === undefined) return Reflect.getOwnPropertyDescriptor(copy, key);
    // Some libraries change a clone of their input, which has these descriptors.
    function set(this: object, value: unknown) {
      Object.defineProperty(this, key, dataProperty(value));
    }
    return { get: () => this.read(field), set, enumerable: true, configurable: true };
  }

  ownKeys(copy: Members): (string | symbol)[] {
    for (const field of this.fields) field.isListed = true;
    return Reflect.ownKeys(copy);
  }

  /** @returns the input itself if nothing in it changes */
  changed(change: Change): unknown {
    const members = (Array.isArray(this.copy) ? [] : {}) as Members;
    let isSame = true;
    for (const field of this.fields) {
      const replacement = field.isSuspect ? change(field, this.fields) : undefined;
      const value = replacement ?? (field.probe === undefined ? field.value : field.probe.changed(change));
      isSame &&= Object.is(value, field.value);
      if (value !== OMITTED) put(members, field.key, value);
    }
    return isSame ? this.input : members;
  }

  listedSuspects(names = new Set<string>()): ReadonlySet<string> {
    for (const { key, isSuspect, isListed, probe } of this.fields) {
      if (isSuspect && isListed) names.add(key);
      probe?.listedSuspects(names);
    }
    return names;
  }

  private read(field: Field): unknown {
    field.probe ??= probeOf(field.value, memberOf(this.output, field.key));
    field.isRead = true;
    return field.probe?.copy ?? field.value;
  }

  private ask(key: string): Field | undefined {
    const field = this.suspects.get(key);
    if (field?.isListed === false) field.isRead = true;
    return field;
  }
}

function probeOf(input: unknown, output: unknown): Probe | undefined {
  const members = membersOf(input);
  return members !== undefined && hasSuspect(input, output) ? new Probe(input, members, output) : undefined;
}

/** Reads what an instance shows of its private fields through the getters of its classes. */
function readGetters(instance: object): void {
  for (let type = Reflect.getPrototypeOf(instance); type !== null && !isLiteral(type); type = Reflect.getPrototypeOf(type))
    for (const descriptor of Object.values(Object.getOwnPropertyDescriptors(type)))
      try {
        // Not in depth, because a getter may make a new instance each time.
        Object.values(Object(descriptor.get?.call(instance)) as object);
      } catch {
        // The getter does not apply to this instance.
      }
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
  const isPlain = isCollection || Array.isArray(value) || isLiteral(value);
  const members: unknown[] = isCollection ? [...value] : Object.values(value);
  if (!isPlain) readGetters(value);
  const areKnown = members.map((member) => readWhole(member, seen)).every(Boolean);
  return areKnown && isPlain;
}

type Later<T> = T | Promise<T>;

/** Continues at once if it can, because the caller may change the payload after its call. */
const after = <T, R>(value: Later<T>, next: (value: T) => Later<R>): Later<R> => (isPromise(value) ? value.then(next) : next(value));

const INVALID = Symbol('invalid');

/** Returns the schema's output, or INVALID. */
type Run = (input: unknown) => unknown;

function runOf(schema: StandardSchema, isAsync: boolean): Run {
  const decide = (result: Awaited<ReturnType<StandardSchema['~standard']['validate']>>) =>
    result.issues === undefined ? result.value : INVALID;
  return (input) => {
    try {
      const result = schema['~standard'].validate(input);
      if (!isPromise(result)) return decide(result);
      const settled = result.then(decide).catch(() => INVALID);
      // A synchronous schema of zod returns a promise if one of its functions throws.
      return isAsync ? settled : INVALID;
    } catch {
      return INVALID;
    }
  };
}

/** An object with more names than this is a record, and a trial for each of them would take quadratic time. */
const SINGLE_TRIALS_MAX = 64;

/** Finds the names whose fields can hold anything, or be missing, without a change in the output. */
function unusedAmong(names: readonly string[], probe: Probe, output: unknown, run: Run): Later<readonly string[]> {
  const areUnused = (some: ReadonlySet<string>) => {
    const isUnnoticed = (replacement: ReturnType<Change>) =>
      after(run(probe.changed(({ key, isListed }) => (isListed && some.has(key) ? replacement : undefined))), (again) =>
        isDeepStrictEqual(again, output),
      );
    return after(isUnnoticed(FOREIGN), (acceptsAnything) => acceptsAnything && isUnnoticed(OMITTED));
  };
  return after(areUnused(new Set(names)), (areAll) => {
    if (areAll) return names;
    if (names.length === 1 || names.length > SINGLE_TRIALS_MAX) return [];
    const trials = names.map((name) => areUnused(new Set([name])));
    // eslint-disable-next-line @typescript-eslint/await-thenable -- only some of the trials may be asynchronous
    return after(trials.some(isPromise) ? Promise.all(trials) : trials, (results) => names.filter((_, at) => results[at] === true));
  });
}

/**
 * A field is undeclared if the schema never looks at it, which does not depend on random defaults. A schema that copies an object looks at all of its
 * fields, so these are found by trials, provided that the output is the same in each run.
 * @param output the schema's output for the payload
 * @returns the payload itself if all of its fields are declared, and a promise only if the schema is asynchronous
 */
export function declaredPartOf(payload: unknown, output: unknown, schema: StandardSchema, isAsync: boolean): unknown {
  const probe = probeOf(payload, output);
  if (probe === undefined) return payload;
  const run = runOf(schema, isAsync);
  const without = (isRemoved: (...args: Parameters<Change>) => boolean) =>
    probe.changed((...args) => (isRemoved(...args) ? OMITTED : undefined));
  return after(run(probe.copy), (probed) => {
    if (probed === INVALID) return payload;
    const names = [...probe.listedSuspects()];
    // Hidden state may hold an unread object, unless the output shows that this object was taken apart.
    if (!readWhole(probed)) return without(({ isRead }, siblings) => !isRead && siblings.some(({ isSuspect }) => !isSuspect));
    if (names.length === 0) return without(({ isRead }) => !isRead);
    // The last run shows whether the trials have differed only because of the time or of chance.
    return after(unusedAmong(names, probe, output, run), (unused) =>
      after(run(payload), (last) => {
        const isRepeatable = isDeepStrictEqual(last, output);
        const removable = new Set(unused);
        return without(({ key, isRead, isListed }) => (isListed && isRepeatable ? removable.has(key) : !isRead));
      }),
    );
  });
}
