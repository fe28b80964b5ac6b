import { GetTopicConfig, GetTopicStatsInfo, ResponseCode } from '../protocol/index.js';
import type { Refusal } from './dispatcher.js';
import type { Clock, Logger, Timer } from '../runtime/index.js';

/** Requests that are refused in a period after the first lines are only counted. */
const PERIOD_MS = 60_000;
const LINES_MAX = 10;

/**
 * Codes other than SUCCESS that belong to normal work: outcomes of sends, answers for "nothing there", and those to a consumer whose first pull
 * passes its heartbeat.
 */
const outcomes: ReadonlySet<number> = new Set([
  ResponseCode.FLUSH_DISK_TIMEOUT,
  ResponseCode.SLAVE_NOT_AVAILABLE,
  ResponseCode.FLUSH_SLAVE_TIMEOUT,
  ResponseCode.PULL_NOT_FOUND,
  ResponseCode.PULL_RETRY_IMMEDIATELY,
  ResponseCode.PULL_OFFSET_MOVED,
  ResponseCode.POLLING_TIMEOUT,
  ResponseCode.QUERY_NOT_FOUND,
  ResponseCode.CONSUMER_NOT_ONLINE,
  ResponseCode.SUBSCRIPTION_NOT_LATEST,
  ResponseCode.FILTER_DATA_NOT_LATEST,
]);

function isNormalWork({ request, code, reason = '' }: Refusal): boolean {
  if (outcomes.has(code)) return true;
  // Tools ask this way whether a topic exists yet.
  if (code === ResponseCode.TOPIC_NOT_EXIST) return request === GetTopicStatsInfo.name || request === GetTopicConfig.name;
  // A pull can arrive before the heartbeat that names its group or topic, and members that disagree about topics are logged as a conflict.
  // A refusal by `rejectPullConsumerEnable` has the same code.
  if (code === ResponseCode.SUBSCRIPTION_NOT_EXIST) return !reason.includes('rejected by server');
  // A requester says no to a check by rejecting it. The broker's handler logs the other pushes that fail with this remark.
  return reason.startsWith('push reply message to ');
}

/**
 * Logs refused requests. A client that is refused often tries again at once, so each client, command and code has one line in a period, all together
 * have ten, and the rest is counted.
 */
export class RefusalLog {
  private readonly logged = new Set<string>();
  private more = 0;
  private timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  note(refusal: Refusal): void {
    if (isNormalWork(refusal)) return;
    const { client, request, code, reason } = refusal;
    this.timer ??= this.clock.after(PERIOD_MS, () => this.endPeriod());
    const key = `${client} ${request} ${code}`;
    if (this.logged.has(key) || this.logged.size >= LINES_MAX) {
      this.more += 1;
      return;
    }
    this.logged.add(key);
    this.logger.log('warn', 'a request was refused', { client, request, code, reason });
  }

  stop(): void {
    this.timer?.cancel();
    this.endPeriod();
  }

  private endPeriod(): void {
    this.timer = undefined;
    if (this.more > 0)
      this.logger.log('warn', 'further requests were refused without being logged individually', { count: this.more, periodMs: PERIOD_MS });
    this.more = 0;
    this.logged.clear();
  }
}
