import { OperationFailed } from '../../src/base/index.js';
import { resolveProducerOptions, type ProducerOptions } from '../../src/client/config/producer-options.js';
import type { Refusal, SendFailed } from '../../src/client/errors.js';
import type { CallLimits, SendAnswer, SendHeader } from '../../src/client/instance/calls.js';
import type { OutgoingMessage } from '../../src/client/message-types.js';
import { checkMessage, singlePayload } from '../../src/client/producer/outgoing.js';
import { Sender, type SenderParts, type Target } from '../../src/client/producer/sender.js';
import type { MessageQueue } from '../../src/protocol/index.js';
import { silentLogger, sleep } from '../../src/runtime/index.js';
import { FakeClock, SeededRandom } from '../../testing/index.js';

export type Step = number | Refusal | OperationFailed | Promise<never> | { readonly afterMs: number };
interface Sent {
  readonly address: string;
  readonly header: SendHeader;
  readonly limits: CallLimits;
}

export const queuesOf = (brokerName: string, count: number): MessageQueue[] =>
  Array.from({ length: count }, (_, queueId) => ({ topic: 'T', brokerName, queueId }));
export const twoBrokers = [...queuesOf('a', 2), ...queuesOf('b', 2)];

export const answerOf = (code: number): SendAnswer => ({
  code,
  remark: 'said the broker',
  header: { msgId: 'OFFSET-ID', queueId: 1, queueOffset: 7, MSG_REGION: 'r1' },
  ext: new Map(),
  body: undefined,
  version: 479,
});

export function create(steps: Step[], options: Partial<ProducerOptions> = {}, queues = twoBrokers, more: Partial<SenderParts> = {}) {
  const clock = new FakeClock();
  const sent: Sent[] = [];
  const settings = resolveProducerOptions({ group: 'P', ...options });
  const send = (address: string, header: SendHeader, _body: Buffer, limits: CallLimits): Promise<SendAnswer> => {
    sent.push({ address, header, limits });
    const step = steps.shift() ?? 0;
    if (step instanceof Promise) return step;
    if (step instanceof OperationFailed) return Promise.reject(step);
    if (typeof step === 'object' && 'afterMs' in step) return sleep(clock, step.afterMs).then(() => answerOf(0));
    return Promise.resolve(typeof step === 'number' ? answerOf(step) : { ...answerOf(step.code), ...step });
  };
  const sender = new Sender({
    settings,
    brokerVersion: () => Promise.resolve(undefined),
    clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    failover: { suspect: () => undefined, handsOver: () => undefined, awaitsMaster: () => Promise.resolve(false) },
    table: { masterAddress: (name) => (name === 'gone' ? undefined : `${name}:1`), publishQueues: () => queues },
    routes: { publishQueues: () => Promise.resolve([]) },
    calls: { send, sendReply: send, sendOneway: () => Promise.resolve(), sendReplyOneway: () => Promise.resolve() },
    ...more,
  });
  const payloadOf = (message: Partial<OutgoingMessage>) =>
    singlePayload(checkMessage({ topic: 'T', body: 'x', ...message }, { maxMessageSize: 100, messageId: 'ID' }), settings);
  const payload = payloadOf({});
  const limits = { timeoutMs: settings.sendMsgTimeoutMs };
  const failure = (run: Promise<unknown>): Promise<SendFailed> =>
    run.then(
      () => Promise.reject(new Error('it did not fail')),
      (error: unknown) => error as SendFailed,
    );
  return { clock, sent, sender, payload, payloadOf, limits, failure };
}

export const lost = (sent: boolean) => new OperationFailed('connection', 'lost', { sent });

export const firstQueue: Target = ([queue]) => queue;
export const times = (count: number, step: Step): Step[] => Array.from({ length: count }, () => step);

/** Moves the clock until the sends have ended. */
export async function ended<T>(clock: FakeClock, sends: readonly Promise<T>[]) {
  let results: PromiseSettledResult<T>[] | undefined;
  void Promise.allSettled(sends).then((all) => (results = all));
  while (results === undefined) await clock.advance(5);
  return results;
}
