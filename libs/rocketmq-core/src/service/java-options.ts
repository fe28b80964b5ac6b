// The system properties that the start scripts of Apache's images hand to the JVM.
import type { SettingTable } from '../base/index.js';
import { apacheSettings } from './apache-settings.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** A `-D` option as a setting. */
export interface JavaSetting {
  readonly key: string;
  readonly value: string;
  /** For messages: `-Dtls.enable in JAVA_OPT`. */
  readonly source: string;
}

/** In the order of runbroker.sh, where the last option of a name counts. */
const SCRIPT_VARIABLES = ['JAVA_OPT', 'JAVA_OPT_EXT'];
/** Every JVM reads these, so their options may be meant for a client on the same machine. */
const JVM_VARIABLES = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS'];

const toPercent = (share: string) => String(Math.round(Number(share) * 100));

/** Properties that are settings under another name. As Java: DefaultMessageStore.CleanCommitLogService, RebalanceLockManager, MixAll. */
const renamed: ReadonlyMap<string, { readonly key: string; readonly convert?: (value: string) => string }> = new Map([
  ['rocketmq.namesrv.addr', { key: 'namesrvAddr' }],
  ['rocketmq.broker.rebalance.lockMaxLiveTime', { key: 'rebalanceLockMaxLiveTime' }],
  ['rocketmq.broker.diskSpaceWarningLevelRatio', { key: 'diskSpaceWarningLevelRatio', convert: toPercent }],
  ['rocketmq.broker.diskSpaceCleanForciblyRatio', { key: 'diskSpaceCleanForciblyRatio', convert: toPercent }],
]);

/** What to do instead of a property. Following user.home would hide the store of a server that has run without it. */
const advice: ReadonlyMap<string, string> = new Map([
  ['user.home', 'set HOME, or storePathRootDir and kvConfigPath'],
  ['user.timezone', 'set TZ'],
]);

/** The scripts split a variable at blanks and remove no quotes. Those around the whole value come from a compose file. */
function propertiesOf(variable: string, env: Environment): (readonly [name: string, value: string])[] {
  const text = (env[variable] ?? '').trim().replace(/^(["'])(.*)\1$/s, '$2');
  return [...text.matchAll(/(?<=^|\s)-D([^=\s]+)=(\S+)/g)].map(([, name = '', value = '']) => [name, value]);
}

const isTls = (name: string, table: SettingTable) => name.startsWith('tls.') && (Object.hasOwn(table, name) || apacheSettings.has(name));

/**
 * The settings in Java's variables. A value that its setting does not accept is left out, because Java starts with most of them.
 * @returns also the options without effect, and one sentence for each kind of them. It has no values, which may be passwords
 */
export function javaSettings(table: SettingTable, env: Environment): { settings: JavaSetting[]; doubts: string[]; ignored: JavaSetting[] } {
  const settings = new Map<string, JavaSetting>();
  const doubts: string[] = [];
  const ignored = JVM_VARIABLES.flatMap((variable) => serverOptionsOf(variable, env));
  for (const variable of SCRIPT_VARIABLES) {
    const names: string[] = [];
    for (const [name, text] of propertiesOf(variable, env)) {
      const { key, convert = (value: string) => value } = renamed.get(name) ?? { key: name };
      const source = `-D${name} in ${variable}`;
      // Both servers usually get the same variable.
      if (renamed.has(name) && !Object.hasOwn(table, key)) continue;
      if (!renamed.has(name) && !isTls(name, table)) {
        ignored.push({ key, value: text, source });
        names.push(advice.has(name) ? `-D${name} (${advice.get(name)})` : `-D${name}`);
        continue;
      }
      // Java takes REQUIRE for require.
      const value = [convert(text), convert(text).toLowerCase()].find((one) => table[key]?.parse(one) !== undefined || !(key in table));
      if (value !== undefined) settings.set(key, { key, value, source });
      else {
        ignored.push({ key, value: text, source });
        doubts.push(`${source} is ignored: its value is not valid for ${key}`);
      }
    }
    if (names.length > 0) doubts.push(`options in ${variable} have no effect: ${names.join(', ')}`);
  }
  doubts.push(...JVM_VARIABLES.flatMap((variable) => jvmDoubt(variable, table, env)));
  return { settings: [...settings.values()], doubts, ignored };
}

/** The options that no client reads. */
const serverOptionsOf = (variable: string, env: Environment): JavaSetting[] =>
  propertiesOf(variable, env).flatMap(([key, value]) =>
    key.startsWith('tls.server.') ? [{ key, value, source: `-D${key} in ${variable}` }] : [],
  );

function jvmDoubt(variable: string, table: SettingTable, env: Environment): string[] {
  const names = propertiesOf(variable, env).flatMap(([name]) => (renamed.has(name) || isTls(name, table) ? [`-D${name}`] : []));
  return names.length === 0 ? [] : [`options in ${variable} have no effect: ${names.join(', ')}. Set them in JAVA_OPT_EXT instead`];
}
