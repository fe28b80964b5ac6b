import { isDeepStrictEqual } from 'node:util';
import type { MessageRequestMode, MessageRequestModeSerializeWrapper, SetMessageRequestModeRequestBody } from '../../protocol/index.js';

/**
 * Whether the broker tells a group to pull or to pop a topic. It concerns only clients that ask the broker for their queues. As Java:
 * MessageRequestModeManager, whose rows also outlast their topic and group.
 */
export class RequestModeTable {
  /** Topic -> group -> row. Replaced with each change, so a snapshot stays as it is. */
  private rows: MessageRequestModeSerializeWrapper['messageRequestModeMap'] = new Map();

  constructor(private readonly onChange: () => void) {}

  find(topic: string, group: string): MessageRequestMode | undefined {
    return this.rows.get(topic)?.get(group)?.mode;
  }

  has({ topic, consumerGroup, mode, popShareQueueNum }: SetMessageRequestModeRequestBody): boolean {
    const row = this.rows.get(topic)?.get(consumerGroup);
    return row !== undefined && row.mode === mode && row.popShareQueueNum === popShareQueueNum;
  }

  put(row: SetMessageRequestModeRequestBody): void {
    this.rows = new Map(this.rows).set(row.topic, new Map(this.rows.get(row.topic)).set(row.consumerGroup, row));
    this.onChange();
  }

  restore(snapshot: MessageRequestModeSerializeWrapper): void {
    this.rows = snapshot.messageRequestModeMap;
  }

  /** Takes the table of the master. */
  replace(snapshot: MessageRequestModeSerializeWrapper): void {
    if (isDeepStrictEqual(snapshot.messageRequestModeMap, this.rows)) return;
    this.restore(snapshot);
    this.onChange();
  }

  snapshot(): MessageRequestModeSerializeWrapper {
    return { messageRequestModeMap: this.rows };
  }
}
