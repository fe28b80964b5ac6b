import { RequestRejected } from '../../base/index.js';
import { need, ResponseCode, TrackCall } from '../../protocol/index.js';
import { serve, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';

/** As many ids as the largest batch has messages. */
const MESSAGE_IDS = /^\d{1,19}:\d{1,19}(?:,\d{1,19}:\d{1,19}){0,1023}$/;

export const trackCallRequests = {
  TrackCall: serve(TrackCall, 'ack', anyBroker, ({ header }, { groups, openCalls, offsets, store }) => {
    const group = need(header, 'consumerGroup');
    const messages = need(header, 'messages');
    const step = need(header, 'step');
    if (groups.find(group) === undefined) throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `Group ${group} not exist!`);
    if (!MESSAGE_IDS.test(messages))
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'messages must be 1 to 1024 pairs of offsets');
    const ids = messages.split(',');
    if (step === 'begin' || step === 'begin-alone')
      return { code: ResponseCode.SUCCESS, header: openCalls.begin(group, ids, step === 'begin-alone') };
    if (step === 'end') openCalls.end(group, ids);
    else if (step === 'retry') {
      const position = { group, topic: need(header, 'topic'), queueId: need(header, 'queueId') };
      const queueOffsets = ids.map((id) => Number(id.split(':')[1]));
      if (Math.max(...queueOffsets) >= store.maxQueueOffset(position.topic, position.queueId))
        throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'the queue does not have these messages');
      offsets.orderedRetries.add(position, queueOffsets);
    } else throw new RequestRejected(ResponseCode.INVALID_PARAMETER, 'step must be begin, begin-alone, end or retry');
    return { code: ResponseCode.SUCCESS, header: { crashCount: 0, needsIsolation: false } };
  }),
} satisfies Requests<'groups' | 'openCalls' | 'offsets' | 'store'>;
