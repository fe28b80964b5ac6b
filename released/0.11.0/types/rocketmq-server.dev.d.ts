export { DevOptions, runDev } from './declarations.js';
