// For the other packages of this project. Any release may change these names.
export { messageOf } from '../base/index.js';
export { DLQ_PREFIX, isRetryTopic, RETRY_PREFIX, TRACE_TOPIC } from '../protocol/index.js';
export { createSystemNetwork, type Network } from '../remoting/index.js';
export { countdown, SystemClock } from '../runtime/index.js';
export { runService } from '../service/service-run.js';
