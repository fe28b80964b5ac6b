import { messageOf } from '../base/index.js';
import { AuthMetadata, type AclInfo, type UserInfo } from '../protocol/index.js';
import { JsonFile, type FileSystem, type Logger } from '../runtime/index.js';
import { aclInfoOf, policiesOf, usernameOf } from './acl-info.js';
import { namedIn } from './resource-pattern.js';
import type { UserSource } from './saved-users.js';
import { userStatuses, userTypes, type User } from './user.js';

/** Permissions of the group and of others. */
const OTHERS = 0o077;

/** `config/auth.json` of a store. Apache keeps the same in RocksDB. */
export class UserFile implements UserSource {
  private readonly path: string;
  private readonly file: JsonFile<readonly User[]>;

  constructor(
    storeRoot: string,
    private readonly files: FileSystem,
    private readonly logger: Logger,
  ) {
    this.path = `${storeRoot}/config/auth.json`;
    this.file = new JsonFile({ files, path: this.path, parse: readUsers, isSecret: true, addsChecksum: true });
  }

  /** @returns undefined when the file does not exist */
  status(): ReturnType<FileSystem['statSync']> {
    return this.files.statSync(this.path);
  }

  /** @throws Corruption */
  load(): readonly User[] | undefined {
    const readable = [this.path, `${this.path}.bak`].filter((path) => ((this.files.statSync(path)?.permissions ?? 0) & OTHERS) !== 0);
    if (readable.length > 0)
      this.logger.log('warn', 'other users of this machine can read the passwords of RocketMQ users: run chmod 600 on the file', {
        files: readable,
      });
    return this.file.load();
  }

  save(users: readonly User[]): Promise<void> {
    return this.file.save(userFileText(users));
  }
}

export function userFileText(users: readonly User[]): Buffer {
  const infos = users.map(({ username, password, userType, userStatus }) => ({ username, password, userType, userStatus }));
  const acls = users.filter(({ policies }) => policies.length > 0).map(aclInfoOf);
  const configuredPasswords = users.flatMap(({ username, configured }) => (configured ? [{ username, ...configured }] : []));
  return AuthMetadata.encode({ users: infos, acls, ...(configuredPasswords.length > 0 && { configuredPasswords }) }, { pretty: true });
}

function readUsers(text: string): readonly User[] {
  const { users, acls, configuredPasswords = [] } = decoded(text);
  if (users === undefined || acls === undefined) throw new Error('the field "users" or "acls" is missing');
  return usersOf(users, acls).map((user) => {
    const { digest, replaces } = configuredPasswords.find(({ username }) => username === user.username) ?? {};
    return digest === undefined ? user : { ...user, configured: { digest, replaces } };
  });
}

/** Joins users and their policies. @throws Error when one of them is not valid */
function usersOf(users: readonly UserInfo[], acls: readonly AclInfo[]): readonly User[] {
  const policies = new Map(acls.map((acl) => [usernameOf(acl.subject), policiesOf(acl)]));
  return users.map((info) => ({ ...userOf(info), policies: policies.get(info.username) ?? [] }));
}

/** Errors do not quote the text, which has passwords. */
function decoded(text: string): ReturnType<typeof AuthMetadata.decode> {
  let place: string | undefined;
  try {
    return AuthMetadata.decode(text);
  } catch (error) {
    place = /^JSON at character \d+/.exec(messageOf(error))?.[0];
  }
  throw new Error(place ?? 'a field of a user or an ACL has the wrong type');
}

/** @throws Error when a field is missing or unknown */
export function userOf({ username = '', password = '', userType, userStatus }: UserInfo): Omit<User, 'policies'> {
  const type = namedIn(userTypes, userType);
  const status = namedIn(userStatuses, userStatus);
  if (username === '' || password === '' || type === undefined || status === undefined)
    throw new Error(`the user "${username}" is incomplete`);
  return { username, password, userType: type, userStatus: status };
}
