import { nearestName, parseSettings, type ParsedSettings, type SettingTable } from '../base/index.js';
import { readSettingsFile } from '../runtime/index.js';
import { apacheSettings } from './apache-settings.js';
import { javaSettings, type JavaSetting } from './java-options.js';
import { missedProtection, misspeltRefusal } from './protections.js';

export interface SettingSources {
  /** Content of a `.conf` file: Java properties. */
  readonly file?: string | Uint8Array | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** What the names of variables begin with. Default: `ROCKETMQ_`. */
  readonly prefix?: string | undefined;
  /** From the command line. */
  readonly flags: ReadonlyMap<string, string>;
  /** Leaves out the TLS options of Java's variables. */
  readonly ignoresJavaTls?: boolean;
}

/** The values that an operator has set. */
interface GivenValue {
  readonly value: string;
  /** A suffix for messages; empty for flags, which the operator sees. */
  readonly place: string;
}

export interface CollectedSettings<T extends SettingTable> extends ParsedSettings<T> {
  readonly given: ReadonlyMap<string, GivenValue>;
  /** One sentence for each value or variable that is probably not what its author means. */
  readonly doubts: readonly string[];
  /** The `-D` options that are in effect. */
  readonly fromJava: readonly JavaSetting[];
}

const PREFIX = 'ROCKETMQ_';
/** How many characters the name of a variable may differ from that of a setting. */
const DISTANCE_MAX = 2;

/** `storePathRootDir` as the name of an environment variable: `ROCKETMQ_STORE_PATH_ROOT_DIR`; `tls.server.mode`: `ROCKETMQ_TLS_SERVER_MODE`. */
export function environmentName(key: string, prefix = PREFIX): string {
  return `${prefix}${key
    .replace(/([a-z0-9])([A-Z])/g, '$1_$2')
    .replaceAll('.', '_')
    .toUpperCase()}`;
}

/**
 * Flags take precedence over ROCKETMQ_ variables, those over the file, the file over the `-D` options in Java's variables, those over Apache's
 * own variable NAMESRV_ADDR, and that over the defaults. An empty variable is not set: docker compose passes on `${NAME}` as an empty text when NAME
 * does not exist.
 * @throws Error when the file cannot be read as text
 */
export function collectSettings<T extends SettingTable>(table: T, sources: SettingSources): CollectedSettings<T> {
  const { file = '', env, prefix = PREFIX, flags, ignoresJavaTls = false } = sources;
  const given = new Map<string, GivenValue>();
  const { settings: allOfJava, doubts, ignored } = javaSettings(table, env);
  const ofJava = allOfJava.filter(({ key }) => !ignoresJavaTls || !key.startsWith('tls.'));
  // An empty value where the setting needs one, such as `listenPort=`, is not set either.
  const set = (key: string, value: string, place: string) => {
    const row = Object.hasOwn(table, key) ? table[key] : undefined;
    if (value.trim() !== '' || row?.parse('') !== undefined) given.set(key, { value, place });
  };
  // An unknown key may be the misspelt name of a secret.
  const isSecret = (key: string) => !Object.hasOwn(table, key) || table[key]?.secret === true;
  const setWritten = (key: string, value: string, source: string) => {
    const doubt = doubtAbout(key, value.trim()) ?? table[key]?.doubt?.(value.trim());
    const place = ` (${source})${doubt === undefined ? '' : `: ${doubt}`}`;
    if (doubt !== undefined) doubts.push(`${isSecret(key) ? key : `${key}=${value}`}${place}`);
    set(key, value, place);
  };
  const setFromEnvironment = (key: string, name: string) => {
    const value = env[name] ?? '';
    if (value.trim() !== '' && !isServiceLink(name, value)) setWritten(key, value, name);
  };
  for (const { line, key, value } of readSettingsFile(file)) setWritten(key, value, `line ${line} of the file`);
  const isUnset = ({ key }: { key: string }) => !given.get(key)?.value.trim();
  for (const { key, value, source } of ofJava.filter(isUnset)) set(key, value, ` (${source})`);
  if ('namesrvAddr' in table && isUnset({ key: 'namesrvAddr' })) setFromEnvironment('namesrvAddr', 'NAMESRV_ADDR');
  const keys = [...Object.keys(table), ...apacheSettings.keys()];
  for (const key of keys) setFromEnvironment(key, environmentName(key, prefix));
  for (const [key, value] of flags) set(key, value, '');
  const fromJava = ofJava.filter(({ key, value }) => given.get(key)?.value.trim() === value);
  doubts.push(...ofJava.filter((one) => !fromJava.includes(one)).map((one) => overridden(one, given)));
  const source = new Map([...given].map(([key, { value }]) => [key, value]));
  const parsed = parseSettings(table, source, (key) => given.get(key)?.place ?? '');
  const misspelled = misspelledVariables({ env, prefix }, keys, table, parsed.values);
  const problems = [...parsed.problems, ...misspelled.problems, ...ignoredJavaProtections(ignored, table, parsed.values)];
  return { ...parsed, problems, given, doubts: [...doubts, ...misspelled.doubts], fromJava };
}

/** For the warning about a misspelling of `key`: ` flushDiskType=ASYNC_FLUSH is in effect`. Empty for a secret, and for a key without a row. */
export function inEffect(key: string, table: SettingTable, values: object): string {
  const row = Object.hasOwn(table, key) ? table[key] : undefined;
  if (row === undefined || row.secret === true) return '';
  const value = row.print(Reflect.get(values, key));
  return value === '' ? ` ${key} is empty` : ` ${key}=${value} is in effect`;
}

/** For a service named `rocketmq-console`, Kubernetes sets `ROCKETMQ_CONSOLE_PORT=tcp://10.0.0.1:8082` in every pod of the namespace. */
const isServiceLink = (name: string, value: string): boolean => name.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value);

const overridden = ({ key, source }: JavaSetting, given: ReadonlyMap<string, GivenValue>): string =>
  `${source} is ignored, because ${key} is also set${given.get(key)?.place ?? ''}`;

/** Only names that almost match: applications, the other server and Kubernetes (for each service) set ROCKETMQ_ variables, too. */
function misspelledVariables(
  { env, prefix }: { readonly env: SettingSources['env']; readonly prefix: string },
  keys: readonly string[],
  table: SettingTable,
  values: object,
): { problems: string[]; doubts: string[] } {
  const known = new Set(keys.map((key) => environmentName(key, prefix)));
  const [problems, doubts]: [string[], string[]] = [[], []];
  for (const [variable, value = ''] of Object.entries(env)) {
    if (known.has(variable) || !variable.toUpperCase().startsWith(prefix)) continue;
    const name = variable.slice(prefix.length);
    const meant = nearestName(name, keys, DISTANCE_MAX);
    if (meant === undefined) continue;
    // A value that the setting cannot have, such as that of ROCKETMQ_BROKER_NODE=2, belongs to another program.
    const isForeign = table[meant] !== undefined && table[meant].parse(value.trim()) === undefined;
    const protection = isForeign ? undefined : missedProtection({ name, value }, table, values, Math.min(DISTANCE_MAX, name.length / 4));
    if (protection !== undefined) problems.push(misspeltRefusal(`the variable ${variable}`, environmentName(protection, prefix)));
    else
      doubts.push(
        `the unknown variable ${variable} is ignored (did you mean ${environmentName(meant, prefix)}?${inEffect(meant, table, values)})`,
      );
  }
  return { problems, doubts };
}

function ignoredJavaProtections(ignored: readonly JavaSetting[], table: SettingTable, values: object): string[] {
  return ignored.flatMap(({ key: name, value, source }) => {
    const meant = missedProtection({ name, value }, table, values, Math.min(DISTANCE_MAX, name.length / 4));
    if (meant === undefined) return [];
    const expected = Object.hasOwn(table, meant) ? ` (${table[meant]?.accepts})` : '';
    return [`${source} would be ignored: remove it, and set ${meant}${expected} in the configuration file`];
  });
}

/** Java's properties and the `--env-file` of docker have no quotes and no comments after a value. In properties a backslash begins an escape. */
function doubtAbout(key: string, value: string): string | undefined {
  if (/^(["']).*\1$/.test(value)) return 'the quotes are treated as part of the value. Remove them';
  if (/\s[#!]/.test(value)) return 'the comment is treated as part of the value. Move it to a line of its own';
  if (/[；：]/.test(value)) return 'full-width characters are not separators. Use ; and :';
  if (key.includes('Path') && /^[A-Za-z]:(?![\\/])/.test(value))
    return 'a single backslash is an escape character, not part of the path. Use / or \\\\';
  return undefined;
}
