import { MIB } from '../../base/index.js';
import { formatHost, TRACE_TOPIC } from '../../protocol/index.js';
import { ranged } from '../config/ranges.js';
import { inputText } from '../input-text.js';
import { plainBody } from '../received-message.js';
import type { TraceRecord } from '../trace/trace-record.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { namesOf } from './broker-scope.js';
import { listWithNotices, noticesOf, stoppedNotice, type WithNotices } from './notices.js';
import type { StoreReader } from './store-reader.js';

export interface TraceQuery extends AdminCallLimits {
  /** `customizedTraceTopic` of the clients that wrote the traces; default: that of this client. */
  readonly traceTopic?: string;
  /** Only traces that were stored at this time or later, milliseconds since the epoch; default 0. */
  readonly begin?: number;
  /** Only traces that were stored at this time or earlier; default: no end. */
  readonly end?: number;
  /** Most messages of the trace topic that each broker reads, 1 to 1024; default 64. */
  readonly maxNum?: number;
}

/** A record of the trace topic, with the address of the client that wrote it. */
export type MessageTrace = TraceRecord & { readonly clientHost: string };

const BODY_SIZE_MAX = 4 * MIB;
/** The order of steps that were taken at the same time: a delivery ends with the timestamp of its start. */
const steps: readonly TraceRecord['type'][] = ['Pub', 'EndTransaction', 'Recall', 'SubBefore', 'SubAfter'];

/** Reads what clients with `enableMsgTrace` recorded. As Java: mqadmin queryMsgTraceById. */
export class TraceAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly store: StoreReader,
    private readonly traceTopic = TRACE_TOPIC,
  ) {}

  /**
   * The way of a message through producers and consumers, the oldest step first.
   * @param messageId `messageId` of a send result or a received message
   * @throws InvalidInput, CallRefused, OperationFailed
   */
  async ofMessage(messageId: string, options: TraceQuery = {}): Promise<readonly MessageTrace[] & WithNotices> {
    // Other administrators need not load the format.
    const { parseTraces } = await import('../trace/trace-record.js');
    const { traceTopic: topic = this.traceTopic, begin = 0, end = Number.MAX_SAFE_INTEGER, maxNum, ...limits } = options;
    const key = inputText('messageId', messageId);
    const header = { topic, key, maxNum: ranged('maxNum', maxNum, 64, [1, 1024]), beginTimestamp: begin, endTimestamp: end };
    const found: MessageTrace[] = [];
    const { readers, stopped } = await this.call.listedScope(topic, limits);
    const notices = namesOf(stopped).map(stoppedNotice);
    for (const { address } of readers) {
      const indexed = await this.store.withKey(address, header, limits);
      notices.push(...indexed.notices);
      for (const message of indexed.records) {
        const records = parseTraces(plainBody(message, BODY_SIZE_MAX).toString()).filter((record) => record.messageId === key);
        found.push(...records.map((record) => ({ ...record, clientHost: formatHost(message.bornHost) })));
      }
    }
    const traces = found
      .map((trace) => completed(trace, found))
      .sort((a, b) => a.timestamp - b.timestamp || steps.indexOf(a.type) - steps.indexOf(b.type));
    return listWithNotices(traces, noticesOf(notices));
  }
}

/** The short form of the end of a delivery has neither time nor group. The record of its start has both. */
function completed(trace: MessageTrace, all: readonly MessageTrace[]): MessageTrace {
  if (trace.type !== 'SubAfter' || trace.group !== '') return trace;
  const start = all.find((one) => one.type === 'SubBefore' && one.requestId === trace.requestId);
  return start === undefined ? trace : { ...trace, timestamp: start.timestamp, group: start.group };
}
