export { LogSettings, openLogger, readCommandLine, runMain } from './declarations.js';
