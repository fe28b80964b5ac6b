// For the commands of this project. Any release may change these names.
export { launch } from './launch-command.js';
export { setV8Flags } from './v8-flags.js';
