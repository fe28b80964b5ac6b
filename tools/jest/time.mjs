// Moves Jest's fake timers, so that tests with real sockets and files neither race against the machine nor wait for it.
//
// - While a file operation is pending, time stands still: a slow disk causes no timeout.
// - While the process has work, a turn of the event loop takes at most 1 ms: neither does a starved or collecting process.
// - When the process waits only for timers, time jumps to the next one.
import { AsyncResource } from 'node:async_hooks';

/** Real time between two steps, and the time that a step adds while the process has work. */
const STEP_MS = 1;
/** The kernel may deliver loopback data a moment late, which looks like an idle process. This bound limits what such a moment costs. */
const JUMP_MAX_MS = 20;
/** Node's names for requests in the thread pool, and for a busy reader thread. */
const POOL_REQUEST = /^(FSReq|CloseReq|GetAddrInfoReq|MessagePort)/;

/** How many input and output events the event loop has handled. */
const eventCount = () => performance.nodeTiming.uvMetricsInfo.events;

export class TestTime {
  /** The sum of all jumps: how long tests have waited for timers, whatever the speed of the machine. */
  waitedMs = 0;
  #global;
  #clock;
  #fakes;
  #steps;

  /** Modules may capture `Date` or `setTimeout` when they load, so a context has the same fake ones for all its life. */
  constructor({ global, fakeTimersModern }) {
    fakeTimersModern.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'] });
    this.#global = global;
    this.#clock = global.setTimeout.clock;
    this.#fakes = { setTimeout: global.setTimeout, clearTimeout: global.clearTimeout };
    keepAsyncContext(this.#clock);
    this.stop();
  }

  /** False after `jest.useRealTimers()` or `jest.useFakeTimers()`: the time then belongs to the test. */
  get isInstalled() {
    return this.#global.setTimeout === this.#fakes.setTimeout;
  }

  /** Begins at the real date, without timers. */
  start() {
    this.#clock.reset();
    this.#clock.setSystemTime(Date.now());
    Object.assign(this.#global, this.#fakes);
    this.#steps = setInterval(() => this.#observeTurn(), STEP_MS);
  }

  stop() {
    clearInterval(this.#steps);
    Object.assign(this.#global, { setTimeout, clearTimeout });
  }

  /** The process is idle when no callback is queued and the next poll for input and output finds nothing. */
  #observeTurn() {
    const resources = process.getActiveResourcesInfo();
    if (resources.some((name) => POOL_REQUEST.test(name))) return;
    // A child process works in real time, and nothing here shows whether it is busy.
    const hasWork = resources.includes('Immediate') || resources.includes('ProcessWrap');
    const eventsBefore = eventCount();
    setImmediate(() => this.#step(!hasWork && eventCount() === eventsBefore));
  }

  #step(isIdle) {
    if (!this.isInstalled) return;
    const clock = this.#clock;
    if (isIdle) {
      const startMs = clock.now;
      const limit = clock.setTimeout(() => undefined, JUMP_MAX_MS);
      clock.next();
      clock.clearTimeout(limit);
      this.waitedMs += clock.now - startMs;
    }
    clock.tick(STEP_MS);
  }
}

/** As with Node's timers, a callback sees the AsyncLocalStorages of the code that set the timer. */
function keepAsyncContext(clock) {
  for (const name of ['setTimeout', 'setInterval']) {
    const set = clock[name];
    clock[name] = (callback, delayMs, ...args) => {
      const resource = new AsyncResource('Timeout');
      return set(() => resource.runInAsyncScope(callback, undefined, ...args), delayMs);
    };
  }
}
