// JSON.stringify of one string costs more than this test, which nearly all values pass.
export const needsEscape = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/**
 * The text as a JSON string of a header. Half of a surrogate pair becomes U+FFFD, as in the UTF-8 that is signed: Java would read an escape of it as a
 * character that it signs as `?`.
 */
export const quoted = (text: string): string =>
  needsEscape.test(text) ? JSON.stringify(text.replace(/\p{Surrogate}/gu, '\uFFFD')) : `"${text}"`;
