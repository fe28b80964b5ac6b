function encodedTwice(payload: string, body: Buffer): string | undefined {
  const isEncodedTwice = /^[{[]/.test(payload) && body.includes(JSON.stringify(payload)) && typeof JSON.parse(payload) === 'object';
  if (!isEncodedTwice) return undefined;
  return 'is already JSON text, so listeners will receive a string: pass the object without calling JSON.stringify()';
}

/** The codec does not refuse an error, because that would suppress the report of a failure. */
function emptiedError(payload: unknown, body: Buffer): string | undefined {
  if (payload instanceof Uint8Array || !body.includes('{}')) return undefined;
  const types = new Set<string>();
  const text = JSON.stringify(payload, (_key, value: unknown) => {
    types.add(Object.prototype.toString.call(value));
    return value;
  });
  // Any envelope may contain `{}` by itself.
  const isPlainJson = text === '{}' ? body.length === text.length : body.includes(text);
  if (!isPlainJson || !types.has('[object Error]')) return undefined;
  return 'contains a value of type Error, whose content is lost in JSON: send its message instead';
}

/** Describes how JSON has changed the meaning of a payload. Codecs can wrap each other, so only the body shows whether plain JSON was used. */
export function jsonMistake(payload: unknown, body: Buffer): string | undefined {
  try {
    return typeof payload === 'string' ? encodedTwice(payload, body) : emptiedError(payload, body);
  } catch {
    // The payload is ordinary text, or a value that only its own codec can encode.
    return undefined;
  }
}
