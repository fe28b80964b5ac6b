// Microsoft, "Naming Files, Paths, and Namespaces". Names beyond ASCII count as not portable, because each file system has its own rules for
// their case and normalization. With a tilde, a name could be the 8.3 alias of another one.
const NOT_PORTABLE = /[^ -}]|[<>:"/\\|?*]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d) *(\.|$)/i;

/** Whether every file system stores this name as it is. It may still collide with a name that differs only in case. */
export const isPortableName = (name: string): boolean => !NOT_PORTABLE.test(name);

/** A portable spelling that differs from that of every other name, also when case is ignored: `Orders|eu` becomes `@^orders+007ceu`. */
export function escapeName(name: string): string {
  const escape = (unit: string) => (/[A-Z]/.test(unit) ? `^${unit.toLowerCase()}` : `+${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `@${name.replace(/[^a-z\d%_-]/g, escape)}`;
}

/** Reverses `escapeName`, and returns any other name unchanged. */
export function unescapeName(name: string): string {
  if (!name.startsWith('@')) return name;
  const unescape = (code: string) =>
    code.startsWith('^') ? code.slice(1).toUpperCase() : String.fromCharCode(parseInt(code.slice(1), 16));
  const original = name.slice(1).replace(/\^[a-z]|\+[\da-f]{4}/g, unescape);
  return escapeName(original) === name ? original : name;
}
