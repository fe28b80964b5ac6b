import type { NewUser } from 'rocketmq-core/broker';
import { bool, text, type SettingsOf } from 'rocketmq-core/internal/base';
import type { Logger } from 'rocketmq-core/internal/runtime';

/** For the accounts of RocketMQ 4.x. */
export const migrationSettings = {
  migrateAuthFromV1Enabled: bool(
    false,
    'Whether the RocketMQ 4.x accounts in conf/plain_acl.yml and conf/acl under rocketmqHome are imported as users. Existing users are kept.',
  ),
  rocketmqHome: text(
    '',
    'Home directory of the RocketMQ 4.x installation whose accounts are migrated. If it is empty, ROCKETMQ_HOME is used.',
  ),
} as const;

/** @returns a function that reads the accounts; undefined when they are not wanted. @throws Error without a home folder */
export function migratedUsers(
  { migrateAuthFromV1Enabled, rocketmqHome }: SettingsOf<typeof migrationSettings>,
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): (() => Promise<readonly NewUser[]>) | undefined {
  if (!migrateAuthFromV1Enabled) return undefined;
  const home = rocketmqHome === '' ? env.ROCKETMQ_HOME : rocketmqHome;
  if (home === undefined || home === '')
    throw new Error('migrateAuthFromV1Enabled=true requires rocketmqHome, the directory that contains conf/plain_acl.yml');
  return async () => {
    // Loaded on demand, because a parser for YAML is needed only once.
    const { readPlainAclFiles } = await import('../plain-acl/index.js');
    const users = readPlainAclFiles(home, logger);
    logger.log(
      'info',
      'imported the RocketMQ 4.x accounts. Set migrateAuthFromV1Enabled=false now, or deleted users will be imported again at the next start',
      {
        users: users.length,
      },
    );
    return users;
  };
}
