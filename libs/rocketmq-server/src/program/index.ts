export { readCommandLine } from './command-line.js';
export { openLogger, type LogSettings } from './logging.js';
export { runMain } from './main.js';
export { setV8Flags } from './v8-flags.js';
