import * as fc from 'fast-check';
import { seed, sizes } from './sizes.js';

/** @param full the runs of a property at 100 percent @returns its runs at the present size */
export const runs = (full: number): number => Math.ceil((full * sizes.propertyPercent) / 100);

// By itself fast-check takes a new seed from the clock for each property.
fc.configureGlobal({ seed, numRuns: runs(100) });

export { fc };
