import { usersOf, type SavedUsers } from '../../auth/index.js';
import { OperationFailed } from '../../base/index.js';
import { AuthListAcl, AuthListUser, decodeAclList, decodeUserList, type UserInfo } from '../../protocol/index.js';
import type { Call } from './replica-calls.js';

/** Errors do not quote the body, which has passwords. */
function readUsers(body: Buffer | undefined): readonly UserInfo[] {
  try {
    return body === undefined || body.length === 0 ? [] : decodeUserList(body);
  } catch {
    throw new OperationFailed('refused', 'the list of users cannot be read');
  }
}

/**
 * Replaces users and policies by those of the master. Where the master withholds passwords, known users keep theirs and new ones are left out.
 * @throws OperationFailed `refused` when the copy is incomplete for that reason
 */
export async function copyUsers(call: Call, users: SavedUsers): Promise<void> {
  const listed = readUsers((await call(AuthListUser, {})).body);
  // An empty table would lock every client out.
  if (listed.length === 0) throw new OperationFailed('refused', 'the master has no users: set authenticationEnabled=true there too');
  const { body } = await call(AuthListAcl, {});
  const acls = body === undefined || body.length === 0 ? [] : decodeAclList(body);
  const complete = listed.flatMap((user) => {
    const password = user.password || users.table.find(user.username ?? '')?.password;
    return password === undefined ? [] : [{ ...user, password }];
  });
  await users.replaceAll(usersOf(complete, acls));
  if (listed.some(({ password = '' }) => password === ''))
    throw new OperationFailed('refused', 'the master sends passwords only by TLS: set useTLS=true, or set them on every broker');
}
