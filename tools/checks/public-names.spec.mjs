import { expect, it } from '@jest/globals';
import { unlistedNames } from './public-names.mjs';

const released = { client: ['send'] };

it('accepts names that are released or listed', () => {
  expect(unlistedNames({ released, exported: { client: ['send', 'pull'] }, next: { client: ['pull'] } })).toEqual([]);
});

it('refuses a new name, also in a new entry point', () => {
  expect(unlistedNames({ released, exported: { client: ['send', 'helper'], extra: ['send'] }, next: {} })).toEqual([
    expect.stringContaining('client: helper is new'),
    expect.stringContaining('extra: send is new'),
  ]);
});

it('refuses a listed name that is released or gone', () => {
  expect(unlistedNames({ released, exported: released, next: { client: ['send'], extra: ['pull'] } })).toEqual([
    expect.stringContaining('client: send is no new export'),
    expect.stringContaining('extra: pull is no new export'),
  ]);
});
