// Jest's environment for Node, without five costs that have nothing to do with the tests.
import { AsyncLocalStorage } from 'node:async_hooks';
import { setFlagsFromString } from 'node:v8';
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

// Most code of a test runs briefly, so optimizing it costs more than it saves. That holds most for PGlite's WebAssembly.
// Later versions of V8 have a cheaper first optimizer, and other flags.
if (process.versions.v8.startsWith('11.')) setFlagsFromString('--interrupt-budget=2000000 --wasm-tiering-budget=2000000000');

const { prototype } = AsyncLocalStorage;
const { run } = prototype;
const { createContext } = vm;

/** Jest compares buffers as objects with one property for each byte, which takes seconds for a megabyte. */
const areEqualBuffers = (a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined);

const hasConcurrentTest = ({ children }) => children.some((child) => (child.type === 'test' ? child.concurrent : hasConcurrentTest(child)));

/**
 * jest-circus keeps the running test in an AsyncLocalStorage, and before Node 24 an enabled storage slows every promise of the process. While tests
 * run one at a time, a variable can take its place. An error that arrives after the end of its test then fails the test or hook that is running.
 */
function keepStoreInVariable(storage) {
  let current;
  storage.getStore = () => current;
  storage.run = (store, task) => {
    const outer = current;
    current = store;
    return task().finally(() => (current = outer));
  };
}

const isStoreOfCircus = (store) => store?.test?.type === 'test' || store?.describeBlock?.type === 'describeBlock';

export default class Environment extends TestEnvironment {
  #storages = new Set();
  #hasTester = false;
  #isSequential = false;

  constructor(config, context) {
    // An ordinary global object. Jest's own is a proxy, through which each read of `Buffer`, `Math` or `Map` would go.
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }

  async setup() {
    await super.setup();
    const storages = this.#storages;
    const isSequential = () => this.#isSequential;
    // Built-in modules are the same inside and outside of a test's context.
    prototype.run = function (store, ...rest) {
      if (isStoreOfCircus(store) && isSequential()) {
        keepStoreInVariable(this);
        return this.run(store, ...rest);
      }
      storages.add(this);
      return run.call(this, store, ...rest);
    };
  }

  handleTestEvent({ name }, state) {
    if (name === 'run_start') this.#isSequential = !hasConcurrentTest(state.rootDescribeBlock);
    if (name !== 'setup' || this.#hasTester) return;
    this.#hasTester = true;
    this.global.expect.addEqualityTesters([areEqualBuffers]);
  }

  async teardown() {
    this.disableStorages();
    await super.teardown();
  }

  /**
   * A file leaves its AsyncLocalStorages enabled, including that of jest-circus if it has concurrent tests. Before Node 24 every promise of a
   * process visits all enabled ones, so a worker would get slower with each file.
   */
  disableStorages() {
    prototype.run = run;
    for (const storage of this.#storages) storage.disable();
    this.#storages.clear();
  }
}
