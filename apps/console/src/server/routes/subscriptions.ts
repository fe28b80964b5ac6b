import { isCallRefused } from 'rocketmq-core/client';
import { ResponseCode } from 'rocketmq-core/internal/protocol';
import { problemsOf } from '../api-error.js';
import type { Handlers } from './handlers.js';

const isUnsupported = (error: Error) => isCallRefused(error) && error.responseCode === ResponseCode.REQUEST_CODE_NOT_SUPPORTED;

export const subscriptionHandlers = {
  /** Apache's brokers store no subscriptions, and keep nothing for them. */
  async 'GET group/idle-subscriptions'({ group }, { admin, cache }) {
    const found = await cache.read(`subscriptions ${group}`, () => admin.subscriptions.list({ group }));
    const subscriptions = [...Map.groupBy(found.items, ({ topic }) => topic)]
      .filter(([, rows]) => rows.every(({ state }) => state === 'dropped' || state === 'stopped'))
      .map(([topic, rows]) => ({ topic, lag: rows.reduce((sum, { lag }) => sum + lag, 0) }));
    return { subscriptions, problems: problemsOf({ ...found, failures: found.failures.filter(({ error }) => !isUnsupported(error)) }) };
  },

  async 'DELETE group/subscription'({ group, topic }, { admin }) {
    await admin.subscriptions.remove(group, topic);
  },
} satisfies Partial<Handlers>;
