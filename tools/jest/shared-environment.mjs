// The environment of `npm test`. Its tests run in the time of `time.mjs`, and the files of a worker share one context, so that
// `shared-runtime.cjs` can keep their modules loaded. After a file that failed or replaced the timers, the next gets a new context.
// A file gets a context of its own, in real time, when its docblock names `environment.mjs` as its environment.
import Environment from './environment.mjs';
import { TestTime } from './time.mjs';

/** Below the periods of the rebalance, the heartbeat and the route refresh: a test must not pass because one of them repairs a lost notification. */
const WAIT_MAX_MS = 15_000;
/** What jest-circus keeps on the global object for one file. */
const STATE_OF_FILE = /^(JEST_STATE_SYMBOL|EVENT_HANDLERS|TEST_TIMEOUT_SYMBOL|RETRY_\w+)$/;
/** For tests with real servers, whose time cannot be moved. */
const REAL_TIME = { start() {}, stop() {}, waitedMs: 0, isInstalled: true };

/** The idle context for each set of options, because a worker may run the files of several projects. */
const shared = new Map();

export default class SharedEnvironment extends Environment {
  /** Whether the next file may use this context. Known when the tests of a file have ended. */
  isReusable = false;
  #options;
  #time;
  #mayShare;
  #hasFailed = false;
  #waitedBeforeTestMs = 0;

  constructor(config, context) {
    const options = JSON.stringify(config.projectConfig.testEnvironmentOptions);
    if (shared.has(options)) return shared.get(options);
    super(config, context);
    this.#options = options;
    const { watch, watchAll } = config.globalConfig;
    this.#mayShare = !watch && !watchAll;
    this.#time = config.projectConfig.testEnvironmentOptions.realTime ? REAL_TIME : new TestTime(this);
  }

  async setup() {
    await super.setup();
    shared.delete(this.#options);
    this.isReusable = false;
  }

  handleTestEvent(event, state) {
    super.handleTestEvent(event, state);
    // Not earlier: jest-circus must load with the real timers, because it limits the real time of a test.
    if (event.name === 'setup') this.#time.start();
    if (event.name === 'test_start') {
      this.#waitedBeforeTestMs = this.#time.waitedMs;
      // A search calls this after each seed, so that the limit applies to one seed, however many fit into its budget.
      this.global.checkWaitedTime = () => this.#judge(event.test);
    }
    if (event.name === 'test_done') this.#judge(event.test);
    if (event.name === 'run_finish') {
      this.isReusable = this.#mayShare && !this.#hasFailed && state.unhandledErrors.length === 0 && this.#time.isInstalled;
    }
  }

  async teardown() {
    this.#time.stop();
    if (!this.isReusable) return super.teardown();
    for (const symbol of Object.getOwnPropertySymbols(this.global)) {
      if (STATE_OF_FILE.test(symbol.description)) delete this.global[symbol];
    }
    shared.set(this.#options, this);
  }

  #judge({ errors }) {
    const waitedMs = this.#time.waitedMs - this.#waitedBeforeTestMs;
    this.#waitedBeforeTestMs = this.#time.waitedMs;
    if (waitedMs > WAIT_MAX_MS) errors.push(new Error(`the test waited ${waitedMs} ms for timers; the limit is ${WAIT_MAX_MS} ms`));
    this.#hasFailed ||= errors.length > 0;
  }
}
