import { Scheduler, SimulatedProcess } from '../../../testing/scheduler.js';
import { silentLogger } from '../../runtime/index.js';
import { SetClock } from './set-clock.js';

const HOUR_MS = 3_600_000;

describe('the clock of a replica', () => {
  // In hours from the right time.
  it.each([
    { what: 'ignores a step of its machine alone', start: 0, steps: [8], peers: [0, 0], expected: 0 },
    { what: 'does so with one other replica too', start: 0, steps: [-8], peers: [0], expected: 0 },
    { what: 'is outvoted when it was wrong from the start', start: 8, steps: [], peers: [0, 0], expected: 0 },
    { what: 'stays right when its machine is corrected', start: 8, steps: [-8], peers: [0, 0], expected: 0 },
    { what: 'ignores one wrong peer of two', start: 0, steps: [], peers: [8, 0], expected: 0 },
    { what: 'ignores its only peer', start: 0, steps: [], peers: [8], expected: 0 },
    { what: 'follows a step of all machines', start: 0, steps: [8], peers: [8, 8], expected: 8 },
    { what: 'follows its machine when no peer gives its time', start: 0, steps: [8], peers: [], expected: 8 },
  ])('$what', ({ start, steps, peers, expected }) => {
    const machine = new SimulatedProcess(new Scheduler());
    const rightMs = machine.now();
    const origins = peers.map((hours) => rightMs + hours * HOUR_MS);
    machine.jump(start * HOUR_MS);
    const clock = new SetClock(machine, silentLogger);
    for (const hours of steps) machine.jump(hours * HOUR_MS);
    expect(clock.now()).toBe(rightMs + start * HOUR_MS);
    clock.compare(origins);
    expect(clock.now()).toBe(rightMs + expected * HOUR_MS);
  });
});
