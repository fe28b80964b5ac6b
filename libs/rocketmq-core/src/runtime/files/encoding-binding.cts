/** The functions of the WHATWG Encoding Standard that are used here. */
export interface EncodingStandard {
  /** The algorithm "decode": a byte order mark overrides the label, and is removed. */
  legacyHookDecode(bytes: Uint8Array, label?: string): string;
  normalizeEncoding(label: string): string | null;
}

// eslint-disable-next-line @typescript-eslint/no-require-imports -- an import would load it at the start of every client
export const encodingStandard = () => require('@exodus/bytes/encoding.js') as EncodingStandard;
