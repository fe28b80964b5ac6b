import { decodeRecallHandle } from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';
import type { BrokerCalls, CallLimits } from '../instance/calls.js';
import { needMaster } from '../instance/find-master.js';
import type { RouteFinder } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import type { Namespace } from '../namespace/namespace.js';
import type { TraceSource } from '../tracer.js';

export interface RecallerParts {
  readonly group: string;
  readonly calls: Pick<BrokerCalls, 'recall'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly routes: Pick<RouteFinder, 'refresh'>;
  readonly namespace?: Namespace | undefined;
  readonly trace?: TraceSource;
}

/** Recalls messages that wait in the timer of a broker. As Java: DefaultMQProducerImpl.recallMessage. */
export class Recaller {
  constructor(private readonly parts: RecallerParts) {}

  /** @returns the id of the message @throws InvalidInput, OperationFailed, CallRefused */
  async recall(topic: string, recallHandle: string, limits: CallLimits): Promise<string> {
    const { group, calls, namespace, trace } = this.parts;
    const handle = decodeRecallHandle(recallHandle);
    if (handle === undefined) throw new InvalidInput('recallHandle', 'the value is not a valid recall handle');
    const handleTopic = namespace === undefined ? handle.topic : namespace.remove(handle.topic);
    if (handleTopic !== topic) throw new InvalidInput('recallHandle', `the recall handle belongs to topic ${handleTopic}, not ${topic}`);
    const address = await needMaster({ brokerName: handle.brokerName, topic }, this.parts);
    const header = { producerGroup: group, topic, recallHandle, bname: handle.brokerName };
    const recalled = calls.recall(address, header, limits);
    return trace?.()?.recalled(recalled, { group, topic, messageId: handle.messageId }) ?? recalled;
  }
}
