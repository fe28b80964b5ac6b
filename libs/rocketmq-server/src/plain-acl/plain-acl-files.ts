import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from 'rocketmq-core/internal/base';
import { assertDecoded, DECLARE_ENCODING, decodeText, type Logger } from 'rocketmq-core/internal/runtime';
import type { MigratedUser } from './account-policies.js';
import { readPlainAcl, type MigratedAccount } from './plain-acl.js';

/** RocketMQ 4.x checks no permission for these requests. */
const NO_LONGER_FREE = [
  'replying to requests requires the Pub permission on Topic:<cluster>_REPLY_TOPIC',
  'sending a batch or ending a transaction requires the Pub permission on the topic',
  'resetting offsets requires the Update permission on the group and the topic',
  'reading lists, settings and statistics requires the Get permission on the cluster, or on the topic or group if the account is not allowed to consume it',
];

/**
 * Reads the accounts of RocketMQ 4.x: every YAML file below `conf/acl`, then `conf/plain_acl.yml`. The first account with a name counts. As Java:
 * PlainPermissionManager.
 * @param home ROCKETMQ_HOME of the old broker
 * @throws Error that names file and line
 */
export function readPlainAclFiles(home: string, logger: Logger): readonly MigratedUser[] {
  const single = join(home, 'conf', 'plain_acl.yml');
  const paths = [...yamlFilesBelow(join(home, 'conf', 'acl')), ...(existsSync(single) ? [single] : [])];
  if (paths.length === 0) logger.log('warn', 'migrateAuthFromV1Enabled=true, but no ACL file was found', { expected: single });
  const read = paths.map((path) => readPlainAcl(path, textOf(path)));
  const whiteAddresses = read.flatMap((file) => file.whiteAddresses);
  if (whiteAddresses.length > 0)
    logger.log('warn', 'address whitelists are not migrated: these clients now need an AccessKey and a SecretKey', {
      whiteAddresses,
    });
  const users = usersOf(
    read.flatMap((file) => file.accounts),
    logger,
  );
  if (paths.length > 0 && users.length === 0)
    logger.log('warn', 'migrateAuthFromV1Enabled=true, but the ACL files contain no accounts', { paths });
  if (users.some(({ userType }) => userType === 'Normal'))
    logger.log('warn', 'some requests that RocketMQ 4.x allowed for every account now require a policy', {
      needs: NO_LONGER_FREE,
      kept: 'writing message traces, which RocketMQ has allowed for every account since 4.9.4',
    });
  return users;
}

function usersOf(accounts: readonly MigratedAccount[], logger: Logger): MigratedUser[] {
  const users = new Map<string, MigratedUser>();
  for (const { user, differences } of accounts) {
    const { username } = user;
    if (users.has(username)) {
      logger.log('warn', 'skipped an account with a duplicate accessKey', { username });
      continue;
    }
    users.set(username, user);
    if (differences.length > 0) logger.log('warn', 'an account could not be migrated exactly as written', { username, differences });
  }
  return [...users.values()];
}

function yamlFilesBelow(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.ya?ml$/.test(name))
    .sort()
    .map((name) => join(folder, name));
}

function textOf(path: string): string {
  const bytes = readFileSync(path);
  try {
    const text = decodeText(bytes);
    assertDecoded(text, {}, DECLARE_ENCODING);
    // Java's parser takes a lone CR for a line end, as YAML 1.1 does.
    return text.replace(/\r(?!\n)/g, '\n');
  } catch (cause) {
    throw new Error(`${path} ${messageOf(cause)}`, { cause });
  }
}
