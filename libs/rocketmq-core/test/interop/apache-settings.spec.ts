import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { delimiter } from 'node:path';
import { brokerSettings } from '../../src/broker/config/broker-config.js';
import { namesrvSettings } from '../../src/namesrv/config.js';
import { apacheSettings } from '../../src/service/apache-settings.js';
import { apacheClassPath, compiledClasses } from '../kit/java-artifacts.js';

/** Keys that users bring although no class of Apache has them. */
const others = [
  // A system property.
  'tls.test.mode.enable',
  ...['abortFile', 'storeCheckpoint', 'storePathConsumeQueue', 'storePathIndex'],
  ...['rmqAddressServerDomain', 'rmqAddressServerSubGroup'],
];

describe('the settings of Apache 5.5.0', () => {
  let defaults: ReadonlyMap<string, string>;
  beforeAll(() => {
    const classPath = [compiledClasses('settings', 'broker', '5.5.0'), apacheClassPath('broker', '5.5.0')].join(delimiter);
    const printed = execFileSync('java', ['-cp', classPath, 'Settings'], { encoding: 'utf8', cwd: tmpdir() });
    defaults = new Map([...printed.matchAll(/^= (\w+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]));
  }, 240_000);

  it('either work here or have a row that says what is missing', () => {
    const works = new Set([...Object.keys(brokerSettings), ...Object.keys(namesrvSettings)]);
    expect([...defaults.keys()].filter((key) => !works.has(key) && !apacheSettings.has(key))).toEqual([]);
    // A name server has the first key, and a broker refuses it.
    expect([...apacheSettings.keys()].filter((key) => works.has(key) || !defaults.has(key))).toEqual([
      'enableControllerInNamesrv',
      ...others,
    ]);
    expect(defaults.size).toBeGreaterThan(480);
  });

  it('are refused and warned of only with another value than the default', () => {
    const stated = [...apacheSettings].flatMap(([key, { fallback }]) =>
      fallback === undefined || others.includes(key) ? [] : [[key, fallback]],
    );
    expect(stated).toEqual(stated.map(([key = '']) => [key, defaults.get(key)]));
  });
});
