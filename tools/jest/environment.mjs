// Jest's environment for Node, without two costs that have nothing to do with the tests. With the option `quiet`, a test must not write to the console.
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { OutputGuard } from './output-guard.mjs';

const { createContext } = vm;

/** Jest compares buffers as objects with one property for each byte, which takes seconds for a megabyte. */
const areEqualBuffers = (a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined);

export default class Environment extends TestEnvironment {
  #hasTester = false;
  #guard;

  constructor(config, context) {
    // An ordinary global object. Jest's own is a proxy, through which each read of `Buffer`, `Math` or `Map` would go.
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
    if (config.projectConfig.testEnvironmentOptions.quiet) this.#guard = new OutputGuard();
  }

  /** Jest has just given the context a console for the file. */
  async setup() {
    await super.setup();
    this.#guard?.install(this.global);
  }

  handleTestEvent(event, state) {
    this.#guard?.handleTestEvent(event, state);
    if (event.name !== 'setup' || this.#hasTester) return;
    this.#hasTester = true;
    this.global.expect.addEqualityTesters([areEqualBuffers]);
  }
}
