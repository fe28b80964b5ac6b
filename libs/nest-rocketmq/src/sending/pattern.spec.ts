import { topicProblem } from 'rocketmq-core/internal/protocol';
import { fc } from '../../../rocketmq-core/test/kit/fast-check.js';
import { mapPattern, patternTopic } from './pattern.js';

describe('the topic of a pattern', () => {
  it.each([
    ['orders', 'orders', undefined],
    ['orders:placed', 'orders', 'placed'],
    ['orders:a.b:c', 'orders', 'a.b:c'],
    ['orders:a || b', 'orders', 'a || b'],
    ['orders:', 'orders', undefined],
    ['%DLQ%billing', '%DLQ%billing', undefined],
    [7, '7', undefined],
    [{ topic: 'orders', tag: 'placed' }, 'orders', 'placed'],
    [{ topic: 'orders', tag: undefined }, 'orders', undefined],
    [{ topic: 'orders', cmd: 'find' }, 'orders', undefined],
  ])('is the one that %j names', (pattern, topic, tag) => {
    expect(mapPattern(pattern)).toMatchObject({ topic, tag });
  });

  // The digests come from `printf %s '"user.find"' | sha256sum`. Other releases and other languages depend on them.
  it.each([
    ['user.find', 'user-find-d375ffec3733d08b8bb5005a'],
    [{ cmd: 'find' }, 'cmd-find-04401ed033e7a73758089e8f'],
    ['用户', 'pattern-3ff564cde918a018d17ffe15'],
  ])('never changes for %j', (pattern, topic) => {
    expect(patternTopic(pattern)).toBe(topic);
  });

  it('ignores the order of keys, and whether an object is given as JSON', () => {
    const spellings = [{ b: { y: 1, x: [2] }, a: null }, { a: null, b: { x: { 0: 2 }, y: 1 } }, '{"b":{"x":[2],"y":1}, "a":null}'];
    expect(new Set(spellings.map(patternTopic)).size).toBe(1);
  });

  it('differs for patterns that look alike, also where Nest would give them one route', () => {
    const wide = (last: number) => Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`key${at}`, at === 29 ? last : 0]));
    const alike = ['a.b', 'a/b', 'A.b', '"a.b"', '', ' ', '\ud800', '\ud801', '\ufffd', 'a:\ud800', `a:${'b'.repeat(40_000)}`];
    const objects = [{}, { a: 1 }, { a: '1' }, { a: null }, { a: undefined }, { a: '1","b":"2' }, { a: '1', b: '2' }, wide(1), wide(2)];
    const topics = [...alike, ...objects, { topic: 'a.b' }].map(patternTopic);
    expect(new Set(topics).size).toBe(topics.length);
    for (const topic of topics) expect(topic).toMatch(/^[A-Za-z\d-]{26,64}$/);
  });

  it('is a valid topic for every string and object', async () => {
    const patterns = fc.oneof(fc.string({ unit: 'binary', maxLength: 300 }), fc.object({ maxDepth: 4 }), fc.double());
    await fc.assert(fc.property(patterns, (pattern) => topicProblem(patternTopic(pattern)) === undefined));
  });

  it('refuses what is not a pattern, and lists the valid forms', () => {
    const cyclic: Record<string, unknown> = {};
    cyclic.self = cyclic;
    for (const value of [undefined, null, Symbol('a'), /user.*/, { cmd: () => 1 }, cyclic])
      expect(() => mapPattern(value)).toThrow('use a string, a number, an object of such values, or a typed topic');
  });
});
