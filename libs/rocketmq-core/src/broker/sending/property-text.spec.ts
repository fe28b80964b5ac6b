import { KnownProperty, parseProperties, printProperties, PropertyBytes, readUtf8 } from '../../protocol/index.js';
import { asksForMore, propertyStamper } from './property-text.js';

const stamper = propertyStamper(
  new Map([
    ['MSG_REGION', 'R'],
    ['TRACE_ON', 'true'],
    ['CLUSTER', 'C'],
  ]),
  () => 'NEW',
);
const stamp = (text: string) => readUtf8(text, stamper);
const textOf = (properties: Record<string, string>) => printProperties(new Map(Object.entries(properties)));
const stored = (text: string) => Object.fromEntries(parseProperties(stamp(text).stored.text));

describe('the stored property text', () => {
  it('is the text of the client followed by region, trace and cluster', () => {
    const text = textOf({ UNIQ_KEY: 'U', TAGS: 'a' });
    expect(stamp(text).stored.text).toBe(`${text}MSG_REGION\u0001R\u0002TRACE_ON\u0001true\u0002CLUSTER\u0001C\u0002`);
  });

  it('gets a unique key only when it is missing', () => {
    expect(stamp(textOf({ TAGS: 'a' })).stored.get(KnownProperty.UNIQ_KEY)).toBe('NEW');
    expect(stored(textOf({ TAGS: 'a' }))).toMatchObject({ UNIQ_KEY: 'NEW', TAGS: 'a' });
    expect(stamp(textOf({ UNIQ_KEY: 'U' })).stored.get(KnownProperty.UNIQ_KEY)).toBe('U');
    expect(stored('')).toEqual({ UNIQ_KEY: 'NEW', MSG_REGION: 'R', TRACE_ON: 'true', CLUSTER: 'C' });
  });

  it('never keeps properties that only the broker may set', () => {
    const text = textOf({ POP_CK: 'x', UNIQ_KEY: 'U', MSG_REGION: 'mine', TRACE_ON: 'false', CLUSTER: 'mine', a: 'b' });
    expect(stored(text)).toEqual({ UNIQ_KEY: 'U', a: 'b', MSG_REGION: 'R', TRACE_ON: 'true', CLUSTER: 'C' });
  });

  it('accepts a text without the last separator and drops invalid items', () => {
    expect(stored('UNIQ_KEY\u0001U')).toMatchObject({ UNIQ_KEY: 'U', CLUSTER: 'C' });
    expect(stored('junk\u0002a\u0001b\u0002\u0001x\u0002')).toEqual({
      a: 'b',
      UNIQ_KEY: 'NEW',
      MSG_REGION: 'R',
      TRACE_ON: 'true',
      CLUSTER: 'C',
    });
  });
});

describe('the meaning of the properties', () => {
  it('waits for the store unless WAIT has another value than true', () => {
    expect(stamp('').waitForStore).toBe(true);
    expect(stamp(textOf({ WAIT: 'TRUE' })).waitForStore).toBe(true);
    expect(stamp(textOf({ WAIT: 'false' })).waitForStore).toBe(false);
  });

  it.each([
    [{ DELAY: '3' }, true],
    [{ DELAY: '0' }, false],
    [{ TIMER_DELAY_SEC: '1' }, true],
    [{ TIMER_DELAY_MS: '1' }, true],
    [{ TIMER_DELIVER_MS: '1' }, true],
    [{ TIMER_DEL_UNIQKEY: 'x' }, true],
    [{ DELAYED: '3' }, false],
    [{ KEYS: 'DELAY' }, false],
  ])('%j: delayed %s', (properties, delayed) => {
    const text = textOf({ ...properties, UNIQ_KEY: 'U' });
    expect(stamp(text).delayed).toBe(delayed);
    expect(asksForMore(PropertyBytes.of(text))).toBe(delayed);
  });

  it('detects a half message', () => {
    expect(stamp(textOf({ TRAN_MSG: 'true' })).transactional).toBe(true);
    expect(stamp(textOf({ TRAN_MSG: 'false' })).transactional).toBe(false);
    expect(asksForMore(PropertyBytes.of(textOf({ TRAN_MSG: 'true' })))).toBe(true);
  });

  it.each([
    [{}, 'normal'],
    [{ DELAY: '3' }, 'delay'],
    [{ __SHARDINGKEY: 'k', DELAY: '3' }, 'fifo'],
    [{ TRAN_MSG: 'true', __SHARDINGKEY: 'k' }, 'transaction'],
  ])('%j: type %s', (properties, type) => {
    expect(stamp(textOf(properties)).type).toBe(type);
  });

  it('takes a priority from messages that are not ordered, delayed or transactional', () => {
    expect(stamp(textOf({ _SYS_MSG_PRIORITY_: '2' })).priority).toBe(2);
    expect(stamp(textOf({ _SYS_MSG_PRIORITY_: '-1' })).priority).toBeUndefined();
    expect(stamp(textOf({ _SYS_MSG_PRIORITY_: '2', __SHARDINGKEY: 'k' })).priority).toBeUndefined();
    expect(stamp('').priority).toBeUndefined();
  });
});
