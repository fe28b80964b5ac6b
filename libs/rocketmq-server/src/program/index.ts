export { readCommandLine } from './command-line.js';
export { openLogger } from './logging.js';
export { runMain } from './main.js';
