import { VersionGate } from './versions.js';

/** The languages of peers with their numbers in the binary header. As Java: LanguageCode. */
export const LanguageCode = {
  JAVA: 0,
  CPP: 1,
  DOTNET: 2,
  PYTHON: 3,
  DELPHI: 4,
  ERLANG: 5,
  RUBY: 6,
  OTHER: 7,
  HTTP: 8,
  GO: 9,
  PHP: 10,
  OMS: 11,
  RUST: 12,
  NODE_JS: 13,
} as const;

export type LanguageName = keyof typeof LanguageCode;

const names = Object.keys(LanguageCode) as LanguageName[];
const byName: ReadonlyMap<string, LanguageName> = new Map(names.map((name) => [name, name]));
const byCode: ReadonlyMap<number, LanguageName> = new Map(names.map((name) => [LanguageCode[name], name]));

/** @returns undefined for a name that Java does not define */
export const languageNamed = (name: string): LanguageName | undefined => byName.get(name) ?? byName.get(name.toUpperCase());
/** @returns undefined for a number that Java does not define */
export const languageNumbered = (code: number): LanguageName | undefined => byCode.get(code);

/** @returns the name, or OTHER for a peer of a release that cannot read it. The first eight names are known to every release. */
export function languageFor(version: number, name: LanguageName): LanguageName {
  return version >= VersionGate.UNKNOWN_LANGUAGES || LanguageCode[name] <= LanguageCode.OTHER ? name : 'OTHER';
}
