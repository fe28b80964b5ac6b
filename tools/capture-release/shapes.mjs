// The shape of a JSON value: its fields and their types, without the values that differ from run to run.

/** Programs branch on the texts of these fields, so a shape keeps the text instead of the type. */
const ENUMERATED = new Set(['code', 'decision', 'ended', 'field', 'kind', 'policyType', 'role', 'state', 'status', 'type', 'userType']);
const OR = ' | ';

const isObject = (value) => typeof value === 'object' && value !== null;

export const oneOf = (choices) => [...new Set(choices)].sort().join(OR);

/** `{ sizes: [1, 2], role: 'master', note: null }` has the shape `{ sizes: ['number'], role: 'master', note: null }`. */
export function shapeOf(value, name) {
  if (Array.isArray(value)) return value.length === 0 ? [] : [value.map((item) => shapeOf(item)).reduce(merged)];
  if (value === null) return null;
  if (!isObject(value)) return typeof value === 'string' && ENUMERATED.has(name) ? value : typeof value;
  // As Java, a broker names one of its figures after the path of its commit log.
  const fields = Object.entries(value).filter(([key]) => !key.includes('/'));
  return Object.fromEntries(fields.map(([key, field]) => [key, shapeOf(field, key)]));
}

/** One shape for two items of a list. */
function merged(a, b) {
  if (typeof a === 'string' && typeof b === 'string') return oneOf([...a.split(OR), ...b.split(OR)]);
  if (!isObject(a) || !isObject(b)) return a ?? b ?? null;
  const fields = Object.keys({ ...a, ...b }).map((key) => [key, merged(a[key], b[key])]);
  return Array.isArray(a) ? fields.map(([, item]) => item) : Object.fromEntries(fields);
}

/**
 * Compares a record of a release with one of today. Today's may have more fields and more choices; `null` asks only for the field.
 * @returns one sentence for each removal or change
 */
export function breaksOf(released, today, path = '') {
  if (today === undefined) return [`${path} is gone`];
  if (isObject(released) && isObject(today) && Array.isArray(released) === Array.isArray(today)) {
    const pathOf = (key) => (Array.isArray(released) ? `${path}[]` : [path, key].filter(Boolean).join('.'));
    return Object.entries(released).flatMap(([key, field]) => breaksOf(field, today[key], pathOf(key)));
  }
  const areTexts = typeof released === 'string' && typeof today === 'string';
  const isKept = areTexts
    ? released.split(OR).every((choice) => today.split(OR).includes(choice))
    : released === null || released === today;
  return isKept ? [] : [`${path} was ${JSON.stringify(released)} and is ${JSON.stringify(today)}`];
}
