// Keeps the product and its dependencies loaded from one test file to the next. Loading them for each file, and running code that V8 has
// not yet optimized, would take half the time of `npm test`. The product has no module-level state that a file could leave behind.
// Jest has no option for this, so the class uses the registries of its runtime.
const { default: Runtime } = require('jest-runtime');

const KEPT = /^node:|[\\/]node_modules[\\/]|[\\/](libs|apps)[\\/][^\\/]+[\\/](src|testing)[\\/](?!.*\.spec\.ts$)/;
const CIRCUS = /[\\/]jest-circus[\\/]/;
const NEST_LOGGER = /@nestjs\/common\/services\/logger\.service\.js$/;

/** By environment. A module is tied to the context in which it was loaded. */
const runtimes = new WeakMap();

function forget(registry, isForgotten) {
  for (const key of registry.keys()) if (isForgotten(key)) registry.delete(key);
}

/** @returns how many of the statements, functions and branches in Istanbul's record of a file have run */
const reachedIn = ({ s, f, b }) => [s, f, b].flatMap((counts) => Object.values(counts).flat()).filter(Boolean).length;

module.exports = class SharedRuntime extends Runtime {
  #reportedCoverage = new Map();

  constructor(config, environment, ...rest) {
    if (runtimes.has(environment)) return runtimes.get(environment);
    super(config, environment, ...rest);
    runtimes.set(environment, this);
  }

  setMock(...args) {
    this.#refuseWhenShared();
    super.setMock(...args);
  }

  setModuleMock(...args) {
    this.#refuseWhenShared();
    super.setModuleMock(...args);
  }

  /**
   * Copying and merging the coverage of every loaded module after each test file would take far longer than the tests. A module is
   * therefore reported only when more of it has run, so the report shows what was reached, but not how often.
   */
  getAllCoverageInfoCopy() {
    const grown = {};
    for (const [path, file] of Object.entries(this._environment.global.__coverage__ ?? {})) {
      const reached = reachedIn(file);
      if (reached !== this.#reportedCoverage.get(path)) grown[path] = structuredClone(file);
      this.#reportedCoverage.set(path, reached);
    }
    return grown;
  }

  teardown() {
    if (!this._environment.isReusable) return super.teardown();
    this.restoreAllMocks();
    this.#resetNestLogger();
    this.testState.state = 'loading';
    const { esModuleRegistry, moduleRegistry, internalModuleRegistry } = this.registries;
    for (const registry of [esModuleRegistry, moduleRegistry]) forget(registry, (key) => !KEPT.test(key));
    // jest-circus collects the tests of a file in its module.
    forget(internalModuleRegistry, (key) => CIRCUS.test(key));
  }

  /** Modules that are loaded already would not see a mock, and those that see it would keep it for later files. */
  #refuseWhenShared() {
    if (!('isReusable' in this._environment)) return;
    throw new Error('a file that mocks a module must begin with /** @jest-environment <rootDir>/tools/jest/environment.mjs */');
  }

  /** Each Nest application writes its `logger` option into static fields. */
  #resetNestLogger() {
    const { esModuleRegistry } = this.registries;
    const find = (pattern) =>
      esModuleRegistry.get([...esModuleRegistry.keys()].find((key) => pattern.test(key.replaceAll('\\', '/'))))?.namespace;
    const Logger = find(NEST_LOGGER)?.Logger;
    if (Logger === undefined) return;
    const { ConsoleLogger } = find(/@nestjs\/common\/index\.js$/);
    Object.assign(Logger, { staticInstanceRef: new ConsoleLogger(), logLevels: undefined, isBufferAttached: false, logBuffer: [] });
  }
};
