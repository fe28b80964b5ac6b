/** @jest-environment <rootDir>/tools/jest/environment.mjs */
import { inflatedFrames } from './inflated-frames.suite.js';

describe('servers with a heap of 256 MiB', inflatedFrames);
