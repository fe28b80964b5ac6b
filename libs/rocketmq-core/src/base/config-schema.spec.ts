import { bool, choice, int, parseSettings, printSettings, text, withDefaults, clampedTo } from './config-schema.js';

const table = {
  listenPort: int(10911, 'Port.', { min: 0, max: 65535 }),
  flushDiskType: choice(['ASYNC_FLUSH', 'SYNC_FLUSH'], 'ASYNC_FLUSH', 'When an append is answered.'),
  autoCreateTopicEnable: bool(true, 'Whether a send creates its topic.'),
  brokerName: text('broker-a', 'Name.'),
};

describe('settings', () => {
  it('fall back to the declared values', () => {
    expect(parseSettings(table, new Map()).values).toEqual({
      listenPort: 10911,
      flushDiskType: 'ASYNC_FLUSH',
      autoCreateTopicEnable: true,
      brokerName: 'broker-a',
    });
  });

  it('report unknown keys, also those of the object prototype, and refuse bad values one by one', () => {
    const parsed = parseSettings(
      table,
      new Map([
        ['listenPort', '70000'],
        ['flushDiskType', 'sometimes'],
        ['autoCreateTopicEnable', 'FALSE'],
        ['constructor', 'x'],
        ['rocksdbX', '1'],
      ]),
    );
    expect(parsed.unknown).toEqual(['constructor', 'rocksdbX']);
    expect(parsed.problems).toEqual([
      'listenPort=70000 is invalid: expected a whole number from 0 to 65535',
      'flushDiskType=sometimes is invalid: expected one of ASYNC_FLUSH, SYNC_FLUSH',
    ]);
    expect(parsed.values.autoCreateTopicEnable).toBe(false);
    expect(parsed.values.listenPort).toBe(10911);
  });

  it('correct numbers that Apache corrects, and take the greatest of Java for the greatest here', () => {
    const corrected = { periodMs: int(30_000, 'Period.', { correct: clampedTo(10_000, 60_000) }), since: int(0, 'Time.') };
    const parsed = parseSettings(
      corrected,
      new Map([
        ['periodMs', '5000'],
        ['since', '9223372036854775807'],
      ]),
    );
    expect(parsed).toEqual({ values: { periodMs: 10_000, since: Number.MAX_SAFE_INTEGER }, unknown: [], problems: [] });
  });

  it('print what they parse', () => {
    const { values } = parseSettings(table, new Map([['listenPort', '1']]));
    expect(parseSettings(table, new Map(printSettings(table, values))).values).toEqual(values);
  });
});

describe('withDefaults', () => {
  const settingsOf = (given: object) => withDefaults(table, given);

  it('reads texts as a file does, and takes undefined and empty for not set', () => {
    const settings = settingsOf({ listenPort: '1', autoCreateTopicEnable: 'false', flushDiskType: '', brokerName: undefined });
    expect(settings).toEqual({ listenPort: 1, autoCreateTopicEnable: false, flushDiskType: 'ASYNC_FLUSH', brokerName: 'broker-a' });
  });

  it('takes a number as text, but not for a secret', () => {
    expect(settingsOf({ brokerName: 7, listenPort: 1 })).toMatchObject({ brokerName: '7', listenPort: 1 });
    const secrets = { keyPassword: text('', 'Password.', { secret: true }) };
    expect(() => withDefaults(secrets, { keyPassword: 1234 } as object)).toThrow(/^keyPassword must be a string, not a number$/);
  });

  it('refuses a word that would silently mean the default', () => {
    expect(() => settingsOf({ flushDiskType: 'SYNC' })).toThrow('flushDiskType=SYNC is invalid: expected one of ASYNC_FLUSH, SYNC_FLUSH');
  });
});
