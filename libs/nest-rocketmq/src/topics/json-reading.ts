// Parses JSON without rounding the 64-bit integers of other languages, and without quoting the text in an error.

/** The smallest integer that JavaScript may round, 2⁵³, has this many digits. */
const LONG_DIGITS = 16;
/** Strings are matched as a whole, so that the digits in them stay as they are. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const position = /JSON at position (\d+)(?: \(line \d+ column \d+\))?$/.exec((error as Error).message)?.[1];
    // eslint-disable-next-line preserve-caught-error -- V8's message may quote the body, which must not reach a log
    throw new SyntaxError(`the body is not valid JSON${position === undefined ? '' : ` at position ${position}`}`);
  }
}

function isDigitAt(text: string, index: number): boolean {
  const code = text.charCodeAt(index);
  return code >= 0x30 && code <= 0x39;
}

/** Reads each window backwards and continues after the first other character, so it skips most of an ordinary text. */
export function hasLongDigits(text: string): boolean {
  for (let start = 0; start + LONG_DIGITS <= text.length;) {
    let index = start + LONG_DIGITS - 1;
    while (index >= start && isDigitAt(text, index)) index -= 1;
    if (index < start) return true;
    start = index + 1;
  }
  return false;
}

export const isUnsafe = (value: unknown): boolean => typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;

/** Looks at a number, and postpones an object. */
function isUnsafeMember(value: unknown, pending: object[]): boolean {
  if (typeof value !== 'object' || value === null) return isUnsafe(value);
  pending.push(value);
  return false;
}

function hasUnsafeMember(object: object, pending: object[]): boolean {
  if (Array.isArray(object)) return object.some((value) => isUnsafeMember(value, pending));
  for (const key in object) if (isUnsafeMember(object[key as keyof object], pending)) return true;
  return false;
}

/** Does not recurse, because JSON.parse accepts any depth. */
function hasUnsafeNumber(payload: unknown): boolean {
  const pending: object[] = [[payload]];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) if (hasUnsafeMember(next, pending)) return true;
  return false;
}

const isLong = (token: string): boolean => /^-?\d+$/.test(token) && isUnsafe(Number(token));

function withLongsAsText(text: string, isText: (token: string) => boolean): unknown {
  const payload = parsed(text);
  // Long digits are usually those of a string or a fraction, and looking at the payload shows that much sooner than tokenizing the text.
  if (!hasLongDigits(text) || !hasUnsafeNumber(payload)) return payload;
  return JSON.parse(text.replace(STRING_OR_NUMBER, (token) => (isText(token) ? `"${token}"` : token)));
}

/** A number can print the same digits without having their value, and the other way round. It stays a number only if both agree. */
export const wouldChange = (token: string): boolean =>
  isLong(token) && (String(Number(token)) !== token || BigInt(Number(token)) !== BigInt(token));

/**
 * Returns an integer as a string if its value or its digits would change otherwise.
 * @param isFromNumbers whether the sender has written all large integers from numbers, which JSON then restores exactly
 * @throws SyntaxError
 */
export const parseJson = (text: string, isFromNumbers: boolean): unknown =>
  isFromNumbers ? parsed(text) : withLongsAsText(text, wouldChange);

/** Returns every integer beyond ±(2⁵³−1) as a string. @throws SyntaxError */
export const parseLongsAsText = (text: string): unknown => withLongsAsText(text, isLong);
