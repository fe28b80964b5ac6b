// Without the times of an earlier run Jest starts the largest files first, so a short file that starts servers could run alone at the end.
import TestSequencer from '@jest/test-sequencer';

/** Without the specs in `testing`, which start servers. */
const isUnit = ({ context, path }) => context.config.displayName?.name === 'unit' && !/[\\/]testing[\\/]/.test(path);

export default class Sequencer extends TestSequencer {
  /** The projects have the same id, so they would overwrite each other's times. */
  _getCachePath(context) {
    return `${super._getCachePath(context)}-${context.config.displayName.name}`;
  }

  /** On a first run the unit specs come last: they are quick, and so the workers end together. */
  sort(tests) {
    const sorted = super.sort(tests);
    const hasTimes = sorted.some(({ duration }) => duration !== undefined);
    return hasTimes ? sorted : sorted.sort((a, b) => isUnit(a) - isUnit(b));
  }
}
