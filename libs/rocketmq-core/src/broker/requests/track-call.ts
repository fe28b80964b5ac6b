import { RequestRejected } from '../../base/index.js';
import { need, ResponseCode, TrackCall } from '../../protocol/index.js';
import { serve, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';

/** As many ids as the largest batch has messages. */
const MESSAGE_IDS = /^\d{1,19}:\d{1,19}(?:,\d{1,19}:\d{1,19}){0,1023}$/;
const NO_CRASH = { crashCount: 0, needsIsolation: false };

export const trackCallRequests = {
  TrackCall: serve(TrackCall, 'ack', anyBroker, ({ header, peer }, { groups, openCalls, offsets, store }) => {
    const group = need(header, 'consumerGroup');
    const messages = need(header, 'messages');
    if (groups.find(group) === undefined) throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `Group ${group} not exist!`);
    if (!MESSAGE_IDS.test(messages))
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        'the field "messages" must contain between 1 and 1024 comma-separated pairs of offsets, such as 4096:7',
      );
    const report = { group, ids: messages.split(','), peer };
    const code = ResponseCode.SUCCESS;
    if (header.mayWait === true && openCalls.isBusy(report)) return { code, header: { ...NO_CRASH, isBusy: true } };
    switch (need(header, 'step')) {
      case 'begin':
        return { code, header: openCalls.begin(report) };
      case 'begin-alone':
        return { code, header: openCalls.beginIsolated(report, need(header, 'crashesMax')) };
      case 'begin-last':
        return { code, header: openCalls.beginLastAttempt(report) };
      case 'end':
        if (header.outcome !== 'cancelled')
          return { code, header: { ...NO_CRASH, isSearchOver: openCalls.end(report, header.outcome === 'uncommitted') } };
        openCalls.cancel(report);
        return { code, header: NO_CRASH };
      case 'retry': {
        const position = { group, topic: need(header, 'topic'), queueId: need(header, 'queueId') };
        const queueOffsets = report.ids.map((id) => Number(id.split(':')[1]));
        if (Math.max(...queueOffsets) >= store.maxQueueOffset(position.topic, position.queueId))
          throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'the specified messages do not exist in the queue');
        offsets.orderedRetries.add(position, queueOffsets);
        return { code, header: NO_CRASH };
      }
      default:
        throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'the field "step" must be begin, begin-alone, begin-last, end or retry');
    }
  }),
} satisfies Requests<'groups' | 'openCalls' | 'offsets' | 'store'>;
