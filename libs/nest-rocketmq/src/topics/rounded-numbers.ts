import { warnUnlessSilenced, type WarningOptions } from '../common/heuristic-warnings.js';

/** Bounds the work for a large payload, and for one with cycles from a codec of the application. */
const OBJECTS_MAX = 32;

const isRoundedLong = (value: unknown): boolean =>
  typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) <= 2 ** 64;

const hasMembers = (value: unknown): value is object => typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);

function hasRoundedLong(payload: unknown): boolean {
  if (!hasMembers(payload)) return isRoundedLong(payload);
  const objects = [payload];
  for (const object of objects) {
    for (const value of Object.values(object)) {
      if (isRoundedLong(value)) return true;
      if (hasMembers(value) && objects.length < OBJECTS_MAX) objects.push(value);
    }
  }
  return false;
}

/** Warns once for each topic whose payloads have 64-bit numbers: JSON.parse rounds them, so an id arrives as another id. */
export class RoundedNumbers {
  private readonly reported = new Set<string>();

  constructor(private readonly options: WarningOptions = {}) {}

  /** @returns the payload */
  check(payload: unknown, { topic }: { readonly topic: string }): unknown {
    if (hasRoundedLong(payload) && !this.reported.has(topic)) {
      this.reported.add(topic);
      warnUnlessSilenced(
        this.options,
        'large-integers',
        'RocketMQCodec',
        `payloads in ${topic} contain integers beyond 2^53, which lose precision in JavaScript: use longAsTextCodec to read them as strings`,
      );
    }
    return payload;
  }
}
