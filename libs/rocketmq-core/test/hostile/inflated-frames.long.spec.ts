/** @jest-environment <rootDir>/tools/jest/environment.mjs */
// The weekly gate runs the same search with the volume of the size `long`.
import { inflatedFrames } from './inflated-frames.suite.js';

describe('servers with a heap of 256 MiB', inflatedFrames);
