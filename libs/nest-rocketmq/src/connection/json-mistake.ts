function encodedTwice(payload: string, body: Buffer): string | undefined {
  const isEncodedTwice = /^[{[]/.test(payload) && body.includes(JSON.stringify(payload)) && typeof JSON.parse(payload) === 'object';
  if (!isEncodedTwice) return undefined;
  return 'is already JSON text, so listeners will receive a string: pass the object without calling JSON.stringify()';
}

/** Describes how JSON has changed the meaning of a payload. Codecs can wrap each other, so only the body shows whether plain JSON was used. */
export function jsonMistake(payload: unknown, body: Buffer): string | undefined {
  try {
    return typeof payload === 'string' ? encodedTwice(payload, body) : undefined;
  } catch {
    // The payload is ordinary text.
    return undefined;
  }
}
