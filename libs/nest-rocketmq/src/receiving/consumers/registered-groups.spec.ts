import { RegisteredGroups, type Measured } from './registered-groups.js';

interface Group {
  readonly group: string;
  readonly state: 'running' | 'excluded';
  readonly running: number;
}

function measured(name: string, groups: readonly Group[], lag: () => Promise<number>, hasStarted = true): Measured {
  return { connection: { name, status: { hasStarted } }, registry: { list: () => groups, lag } } as unknown as Measured;
}

const group = (name: string, running = 0): Group => ({ group: name, state: 'running', running });

describe('RegisteredGroups', () => {
  it('has one figure for each group that runs here, of every connection that has started', async () => {
    const groups = new RegisteredGroups([
      measured('a', [group('shared', 2), group('shared', 1), { ...group('elsewhere'), state: 'excluded' }], () => Promise.resolve(1)),
      measured('b', [group('shared', 1)], () => Promise.resolve(5)),
      measured('c', [group('early')], () => Promise.resolve(9), false),
    ]);
    expect(await groups.running()).toEqual([
      { connection: 'a', group: 'shared', value: 3 },
      { connection: 'b', group: 'shared', value: 1 },
    ]);
    expect(await groups.lag()).toEqual([
      { connection: 'a', group: 'shared', value: 1 },
      { connection: 'b', group: 'shared', value: 5 },
    ]);
  });

  it('has no figure of a cluster that does not answer, and those of the others', async () => {
    const groups = new RegisteredGroups([
      measured('lost', [group('g')], () => Promise.reject(new Error('no answer'))),
      measured('there', [group('g')], () => Promise.resolve(4)),
    ]);
    expect(await groups.lag()).toEqual([{ connection: 'there', group: 'g', value: 4 }]);
  });
});
