export { launch } from './launch-command.js';
export { setV8Flags } from './v8-flags.js';
