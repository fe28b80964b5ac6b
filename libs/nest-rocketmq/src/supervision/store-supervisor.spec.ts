import { sleep } from 'rocketmq-core/internal/runtime';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { StoreSupervisor } from './store-supervisor.js';

describe('StoreSupervisor', () => {
  it.each([
    ['Access denied', 'the database is not working: Access denied'],
    ['connect ECONNREFUSED', 'the database is unavailable: connect ECONNREFUSED'],
  ])('reports "%s" when it arrives after the timeout of the check, until a check passes', async (reason, problem) => {
    const clock = new FakeClock();
    const warnings: string[] = [];
    const supervisor = new StoreSupervisor(clock, { log: (_level, text) => void warnings.push(text) });
    let isFailing = true;
    const check = () => (isFailing ? sleep(clock, 10_000).then(() => Promise.reject(new Error(reason))) : Promise.resolve());
    await supervisor.add({ name: 'the database', check });
    await Promise.all([supervisor.start(), clock.advance(60_000)]);
    expect(supervisor.problems).toEqual([problem]);
    isFailing = false;
    await clock.advance(60_000);
    expect(supervisor.problems).toEqual([]);
    expect(warnings).toEqual(['the database is unavailable: no response within 5000 ms', problem]);
    await supervisor.stop(1000);
  });
});
