import { ConfiguredListeners, belongsToConnection, resolveListener } from './resolve-listener.js';
import type { DeclaredListener, ListenerConfiguration } from './listener-options.js';
import type { SettingSource } from './setting.js';

const values: Record<string, unknown> = { TOPIC: 'orders', SIZE: 3 };
const source: SettingSource = { get: (token) => values[String(token)] as never };
const resolve = (declared: Partial<DeclaredListener>, configured: Record<string, ListenerConfiguration> = {}) =>
  resolveListener({ name: 'A.on', ...declared }, { configured: new ConfiguredListeners(configured), source });

describe('resolveListener', () => {
  it('gives plain values their defaults', () => {
    expect(resolve({ topic: 'orders', group: 'g' })).toEqual({
      id: 'A.on',
      name: 'A.on',
      topics: ['orders'],
      group: 'g',
      orderly: false,
      selector: { tag: '*' },
    });
  });

  it('takes names of digits that a configuration file gives as numbers', () => {
    expect(resolve({ topic: 2024, group: 7 } as object)).toMatchObject({ topics: ['2024'], group: '7' });
  });

  it.each(['', ' '])('leaves an option unset whose text is %j', (text) => {
    expect(resolve({ topic: 'orders', group: 'g', handlerTimeoutMs: text } as object).handlerTimeoutMs).toBeUndefined();
  });

  it('asks the application where a setting is a function', () => {
    const settings = resolve({
      topic: ({ get }) => [get<string>('TOPIC'), 'b', 'b'],
      group: ({ get }) => `${get<string>('TOPIC')}-group`,
      selector: { tag: ({ get }) => get<string>('TOPIC').slice(0, 2) },
      concurrency: ({ get }) => get<number>('SIZE'),
      autoStart: () => false,
    });
    expect(settings).toMatchObject({
      topics: ['orders', 'b'],
      group: 'orders-group',
      selector: { tag: 'or' },
      concurrency: 3,
      autoStart: false,
    });
  });

  it('takes what is configured under its key before what it says itself', () => {
    const configured = { billing: { topic: 'configured', selector: { sql: 'a = 1' }, maxReconsumeTimes: 2, concurrency: undefined } };
    const settings = resolve({ listener: 'billing', topic: 'own', group: 'g', concurrency: 4, id: 'bill' }, configured);
    expect(settings).toMatchObject({
      id: 'bill',
      topics: ['configured'],
      group: 'g',
      selector: { sql: 'a = 1' },
      maxReconsumeTimes: 2,
      concurrency: 4,
    });
  });

  it('listens to the dead letters of a group', () => {
    expect(resolve({ deadLettersOf: 'billing' })).toMatchObject({ topics: ['%DLQ%billing'], group: 'billing-dead-letters' });
    expect(resolve({ deadLettersOf: () => 'b', group: 'own' })).toMatchObject({ topics: ['%DLQ%b'], group: 'own' });
  });

  it.each<[string, Partial<DeclaredListener>]>([
    ['A.on has no topic', { group: 'g' }],
    ['A.on has no topic', { group: 'g', topic: [] }],
    ['A.on has no group', { topic: 't' }],
    ['read a variable with a function', { group: 'g' }],
    ['A.on has no group', { topic: 't', group: ({ get }) => get('NOTHING') }],
    ['A.on refers to the listener "other", which is not defined in the module\'s "listeners" option', { listener: 'other' }],
    ['A.on is an ordered listener, so it cannot use broadcasting', { topic: 't', group: 'g', orderly: true, broadcasting: true }],
    [
      'failed to resolve the topic setting of A.on',
      {
        group: 'g',
        topic: () => {
          throw new Error('no such variable');
        },
      },
    ],
  ])('says what is wrong: %s', (message, declared) => {
    expect(() => resolve(declared)).toThrow(message);
  });

  it('refuses a key that is configured twice', () => {
    const configured = new ConfiguredListeners({ a: {} });
    expect(() => configured.add({ a: {} })).toThrow('the listener a is configured twice');
  });
});

describe('belongsToConnection', () => {
  const unknown: SettingSource = {
    get: () => {
      throw new Error('no provider');
    },
  };
  const declared: DeclaredListener = { name: 'A.on', connection: ({ get }) => get('CLUSTER') };

  it.each([
    ['second', true],
    ['default', false],
  ])('asks the application where the connection is a function: %s', (name, expected) => {
    const parts = { configured: new ConfiguredListeners(), source: { get: () => 'second' as never } };
    expect(belongsToConnection(declared, name, parts)).toBe(expected);
  });

  it('names the listener whose connection cannot be resolved, unless the process runs none', () => {
    const resolving = (listeners: false | undefined) => ({ configured: new ConfiguredListeners(listeners), source: unknown });
    expect(() => belongsToConnection(declared, 'default', resolving(undefined))).toThrow('failed to resolve the connection of A.on');
    expect(belongsToConnection(declared, 'default', resolving(false))).toBe(false);
  });
});
