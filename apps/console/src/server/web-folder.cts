import { dirname, join } from 'node:path';

/** This file is CommonJS in both builds of the package, which lie at different depths. */
export const webFolder = (): string => join(dirname(require.resolve('rocketmq-console/package.json')), 'dist', 'web');
