// Jest on Node 20 cannot load an ES module with `require`, so jest.config.mjs puts this file in the place of `runtime/files/encoding-binding.cts`.
import * as standard from '@exodus/bytes/encoding.js';
import type { EncodingStandard } from '../../src/runtime/files/encoding-binding.cjs';

export const encodingStandard = (): EncodingStandard => standard;
