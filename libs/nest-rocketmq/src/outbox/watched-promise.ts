export { WatchedPromise } from '../common/watched-promise.js';
