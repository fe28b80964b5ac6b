export { runMain } from '../program/index.js';
export { runServe } from './serve-app.js';
