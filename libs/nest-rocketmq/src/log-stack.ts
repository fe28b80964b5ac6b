import { oneLine } from 'rocketmq-core/internal';

/** An error often quotes a message, whose sender could add lines to the log. Only frames and causes therefore begin a line. */
export const logStack = (stack: string): string =>
  stack
    .split(/\n(?= {4}at |caused by )/)
    .map(oneLine)
    .join('\n');
