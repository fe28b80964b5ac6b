// For the other packages of this project. Any release may change these names.
export { messageOf, smallFileSizes } from '../base/index.js';
export { DLQ_PREFIX, isRetryTopic, RETRY_PREFIX, TRACE_TOPIC } from '../protocol/index.js';
export { createSystemNetwork, type Network } from '../remoting/index.js';
export {
  countdown,
  forEachInSlices,
  joinInSlices,
  Loop,
  memoryLimit,
  NodeFileSystem,
  silentLogger,
  SystemClock,
  type Clock,
  type FileSystem,
} from '../runtime/index.js';
export { applicationFeatures } from '../service/application-features.js';
export { boundedEntry } from '../service/log-entry.js';
export { runService } from '../service/service-run.js';
