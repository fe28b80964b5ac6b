import { brokerConfigOf, brokerSettings } from '../../src/broker/config/broker-config.js';
import { namesrvSettings } from '../../src/namesrv/config.js';
import { apacheSettings } from '../../src/service/apache-settings.js';
import { compiledClasses } from '../kit/java-artifacts.js';
import { javaRun } from '../kit/java-cluster.js';

/** Keys that users bring although no class of Apache has them. */
const others = [
  // A system property.
  'tls.test.mode.enable',
  // Apache removed it in 5.5.1.
  'enableLiteEventMode',
  ...['abortFile', 'storeCheckpoint', 'storePathConsumeQueue', 'storePathIndex'],
  ...['rmqAddressServerDomain', 'rmqAddressServerSubGroup'],
];

describe('the settings of Apache 5.5.1', () => {
  let defaults: ReadonlyMap<string, string>;
  beforeAll(async () => {
    const classes = [compiledClasses('settings', 'broker', '5.5.1')];
    const { code, lines } = await javaRun({ kind: 'broker', version: '5.5.1', mainClass: 'Settings', classes, nameServers: '' });
    expect(code).toBe(0);
    defaults = new Map([...lines.join('\n').matchAll(/^= (\w+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]));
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

  // mqadmin-parity.spec.ts compares all other defaults on running brokers.
  it.each(['timerFlushIntervalMs', 'transactionMetricFlushInterval'] as const)('have our default of %s, which the tests change', (key) => {
    expect(String(brokerConfigOf({})[key])).toBe(defaults.get(key));
  });

  it('are refused and warned of only with another value than the default', () => {
    const stated = [...apacheSettings].flatMap(([key, { fallback }]) =>
      fallback === undefined || others.includes(key) ? [] : [[key, fallback]],
    );
    expect(stated).toEqual(stated.map(([key = '']) => [key, defaults.get(key)]));
  });
});
