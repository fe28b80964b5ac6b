// Types only: the server's schemas stay out of the bundle.
export type * from '../../../src/api/index.js';
