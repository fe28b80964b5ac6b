// Jest's environment for Node, without two costs that have nothing to do with the tests.
import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

const { createContext } = vm;

/** Jest compares buffers as objects with one property for each byte, which takes seconds for a megabyte. */
const areEqualBuffers = (a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined);

export default class Environment extends TestEnvironment {
  #hasTester = false;

  constructor(config, context) {
    // An ordinary global object. Jest's own is a proxy, through which each read of `Buffer`, `Math` or `Map` would go.
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }

  handleTestEvent({ name }) {
    if (name !== 'setup' || this.#hasTester) return;
    this.#hasTester = true;
    this.global.expect.addEqualityTesters([areEqualBuffers]);
  }
}
