// Jest's environment for Node, which also disables the AsyncLocalStorages of a test file at its end. jest-circus enables a new one for each file
// and never disables it. Before Node 24 every promise of a process visits all enabled ones, so a worker got slower with each file: a spec of
// two seconds took a minute.
import { AsyncLocalStorage } from 'node:async_hooks';
import { TestEnvironment } from 'jest-environment-node';

const { prototype } = AsyncLocalStorage;
const { run } = prototype;

export default class Environment extends TestEnvironment {
  #storages = new Set();

  async setup() {
    await super.setup();
    const storages = this.#storages;
    // Built-in modules are the same inside and outside of a test's context.
    prototype.run = function (...args) {
      storages.add(this);
      return run.apply(this, args);
    };
  }

  async teardown() {
    prototype.run = run;
    for (const storage of this.#storages) storage.disable();
    await super.teardown();
  }
}
