import {
  ConsumeMessageDirectly,
  decodeRecord,
  decodeResetOffsetBody,
  encodeConsumeMessageDirectlyResult,
  encodeConsumerRunningInfo,
  encodeGetConsumerStatusBody,
  FORWARD_FIELD,
  FORWARD_POLLING,
  GetConsumerRunningInfo,
  GetConsumerStatusFromClient,
  need,
  OMIT_PROBLEMS,
  PROBLEMS_PROPERTY,
  ResetConsumerClientOffset,
  ResponseCode,
  UNBLOCK_FIELD,
} from '../../protocol/index.js';
import { type Route, route } from '../../remoting/index.js';
import { encodeProblems } from '../application-problems.js';
import type { Namespace } from '../namespace/namespace.js';
import { withoutNamespace } from '../namespace/record-names.js';
import type { AdministeredConsumer, StoredCopy } from './group-consumer.js';

const absent = (group: string) => ({
  code: ResponseCode.SYSTEM_ERROR,
  remark: `The Consumer Group <${group}> not exist in this consumer`,
});

async function infoWithProblems(consumer: AdministeredConsumer) {
  const problems = (await consumer.reportedProblems?.()) ?? [];
  const info = consumer.runningInfo();
  const properties = new Map([...info.properties, ...(consumer.reportedProperties ?? [])]);
  if (problems.length > 0) properties.set(PROBLEMS_PROPERTY, encodeProblems(problems));
  return { ...info, properties };
}

async function unblock(consumer: AdministeredConsumer, copy: StoredCopy) {
  const remark = (await consumer.unblock?.(copy)) ?? 'absent';
  const consumeResult = remark === 'moved' ? 'CR_SUCCESS' : 'CR_LATER';
  const body = encodeConsumeMessageDirectlyResult({ order: true, autoCommit: true, spentTimeMills: 0, consumeResult, remark });
  return { code: ResponseCode.SUCCESS, body };
}

/** Answers the requests of administrators that brokers forward to consumers. As Java: ClientRemotingProcessor. */
export function adminPushes(consumerOf: (group: string) => AdministeredConsumer | undefined, namespace?: Namespace): Route[] {
  return [
    route(
      ResetConsumerClientOffset,
      ({ header, body }) => {
        const topic = need(header, 'topic');
        const offsets = decodeResetOffsetBody(body).offsetTable.filter(([queue]) => queue.topic === topic);
        consumerOf(need(header, 'group'))?.resetOffsets(offsets);
        return { code: ResponseCode.SUCCESS };
      },
      'default',
    ),
    route(
      GetConsumerStatusFromClient,
      ({ header }) => {
        const messageQueueTable = consumerOf(need(header, 'group'))?.offsetsOf(need(header, 'topic')) ?? [];
        return { code: ResponseCode.SUCCESS, body: encodeGetConsumerStatusBody({ consumerTable: new Map(), messageQueueTable }) };
      },
      'default',
    ),
    route(
      GetConsumerRunningInfo,
      async ({ header, ext }) => {
        const group = need(header, 'consumerGroup');
        const consumer = consumerOf(group);
        if (consumer === undefined) return absent(group);
        const info = ext.has(OMIT_PROBLEMS) ? consumer.runningInfo() : await infoWithProblems(consumer);
        return { code: ResponseCode.SUCCESS, body: encodeConsumerRunningInfo(info) };
      },
      'default',
    ),
    route(
      ConsumeMessageDirectly,
      async ({ header, body, ext }) => {
        const group = need(header, 'consumerGroup');
        const consumer = consumerOf(group);
        if (consumer === undefined) return absent(group);
        // A copy: the received bytes are only valid until the reply, and the listener may keep the message.
        const message = withoutNamespace(decodeRecord(Buffer.from(body ?? [])), namespace);
        const { brokerName = '' } = header;
        const messageId = ext.get(UNBLOCK_FIELD);
        if (messageId !== undefined) return unblock(consumer, { brokerName, physicalOffset: message.physicalOffset, messageId });
        const step = (['deliver', 'cancel'] as const).find((one) => one === ext.get(FORWARD_FIELD));
        const pollingId = ext.get(FORWARD_POLLING);
        const isForwarded = step !== undefined && pollingId !== undefined;
        const forwarded = isForwarded ? consumer.consumeForwarded?.(message, brokerName, step, pollingId) : undefined;
        const result = await (forwarded ?? consumer.consumeDirectly(message, brokerName));
        return { code: ResponseCode.SUCCESS, body: encodeConsumeMessageDirectlyResult(result) };
      },
      'default',
    ),
  ];
}
