export interface QueuePosition {
  readonly group: string;
  readonly topic: string;
  readonly queueId: number;
}

/** The key of a group's offsets in a topic, as in consumerOffset.json. */
export const keyOf = (topic: string, group: string): string => `${topic}@${group}`;

/** The key of a position in a Map. */
export const positionKey = ({ group, topic, queueId }: QueuePosition): string => `${keyOf(topic, group)}@${queueId}`;
