import { dlqTopic, RequestCode, type PermissionQuestion } from 'rocketmq-core/internal/protocol';
import type { Action, ParsedInput } from '../../api/index.js';
import { askRights } from '../access/viewer-rights.js';
import type { Handlers } from './handlers.js';

/** The requests without which each action fails. */
function requirements({ topic, group }: ParsedInput<'GET permissions'>): (PermissionQuestion & { readonly action: Action })[] {
  const lock = { action: 'changeLetters', code: RequestCode.LOCK_BATCH_MQ } as const;
  return [
    { action: 'changeSettings', code: RequestCode.UPDATE_BROKER_CONFIG, type: 'Cluster' },
    { action: 'changeUsers', code: RequestCode.AUTH_UPDATE_USER, type: 'Cluster' },
    { action: 'saveTopic', code: RequestCode.UPDATE_AND_CREATE_TOPIC, type: 'Topic', name: topic },
    { action: 'deleteTopic', code: RequestCode.DELETE_TOPIC_IN_BROKER, type: 'Topic', name: topic },
    { action: 'send', code: RequestCode.SEND_MESSAGE_V2, type: 'Topic', name: topic },
    { action: 'checkTransaction', code: RequestCode.RESUME_CHECK_HALF_MESSAGE, type: 'Topic', name: topic },
    { action: 'saveGroup', code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, type: 'Group', name: group },
    { action: 'deleteGroup', code: RequestCode.DELETE_SUBSCRIPTIONGROUP, type: 'Group', name: group },
    { action: 'resetOffsets', code: RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, type: 'Group', name: group },
    { action: 'unblock', code: RequestCode.CONSUME_MESSAGE_DIRECTLY, type: 'Group', name: group },
    { ...lock, type: 'Group', name: 'TOOLS_CONSUMER' },
    ...(group === undefined
      ? []
      : ([
          { ...lock, type: 'Group', name: `${group}_redrive` },
          { ...lock, type: 'Topic', name: dlqTopic(group) },
        ] as const)),
  ];
}

export const permissionHandlers = {
  /** Only advises the page. Brokers may have different policies, so an action stays on offer unless each of them rules it out. */
  async 'GET permissions'(input, view) {
    const questions = requirements(input);
    const [first = [], ...others] = (await askRights(view, questions)).map(
      (answers) => new Set(questions.filter((_, index) => answers[index] === false).map(({ action }) => action)),
    );
    return { forbidden: [...first].filter((action) => others.every((other) => other.has(action))) };
  },
} satisfies Partial<Handlers>;
