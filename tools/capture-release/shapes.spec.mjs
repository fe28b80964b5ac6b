import { describe, expect, it } from '@jest/globals';
import { breaksOf, shapeOf } from './shapes.mjs';

const released = {
  brokers: [
    { role: 'master', lag: 1, note: null },
    { role: 'slave', lag: null, address: 'a' },
  ],
};
const [master, slave] = released.brokers;
const compared = (today) => breaksOf(shapeOf(released), shapeOf(today));

describe('the comparison of answers', () => {
  it.each([
    ['a field goes', { brokers: [master, { role: 'slave' }] }, 'brokers[].address is gone'],
    ['a field without a value goes', { brokers: [{ role: 'master', lag: 1 }, slave] }, 'brokers[].note is gone'],
    ['a type changes', { brokers: [{ ...master, lag: '1' }, slave] }, 'brokers[].lag was "number" and is "string"'],
    ['a value turns into null', { brokers: [{ ...master, lag: null }, slave] }, 'brokers[].lag was "number" and is null'],
    ['a word changes', { brokers: [master, { ...slave, role: 'SLAVE' }] }, 'brokers[].role was "master | slave" and is "SLAVE | master"'],
    ['a list is empty', { brokers: [] }, 'brokers[] is gone'],
    ['a list becomes an object', { brokers: { 0: master } }, expect.stringMatching(/^brokers was \[/)],
  ])('reports when %s', (_name, today, text) => {
    expect(compared(today)).toEqual([text]);
  });

  it.each([
    [
      'values differ',
      {
        brokers: [
          { ...slave, address: 'b' },
          { ...master, lag: 7 },
        ],
      },
    ],
    ['a field comes', { brokers: [{ ...master, zone: 'eu' }, slave], at: 1 }],
    ['a word comes', { brokers: [master, slave, { role: 'learner' }] }],
    ['a field gets a value', { brokers: [{ ...master, note: 'text' }, slave] }],
  ])('accepts when %s', (_name, today) => {
    expect(compared(today)).toEqual([]);
  });
});
