import { SavedUsers, UserTable, type User } from '../../auth/index.js';
import { AuthListUser, encodeUserList, type Command } from '../../protocol/index.js';
import type { Call } from './replica-calls.js';
import { copyUsers } from './user-copy.js';

const user = (username: string, password: string): User => ({ username, password, userType: 'Normal', userStatus: 'enable', policies: [] });
const masterWith = (...users: User[]) =>
  ((command: Command) => Promise.resolve({ body: command === AuthListUser ? encodeUserList(users) : undefined })) as unknown as Call;

describe('copyUsers', () => {
  const own = [user('known', 'secret'), user('removed', 'other')];
  let saves: number;
  let users: SavedUsers;
  beforeEach(() => {
    saves = 0;
    users = new SavedUsers(new UserTable(own), { load: () => undefined, save: () => Promise.resolve(void (saves += 1)) });
  });

  it('saves nothing while the users are equal', async () => {
    await copyUsers(masterWith(...own), users);
    expect(saves).toBe(0);
  });

  it('disables and removes users, but creates none, when the master withholds passwords', async () => {
    const master = masterWith({ ...user('known', ''), userStatus: 'disable' }, user('new', ''));
    await expect(copyUsers(master, users)).rejects.toThrow('useTLS=true');
    expect(users.table.all()).toEqual([{ ...user('known', 'secret'), userStatus: 'disable' }]);
  });

  it('keeps its users under a master that has none', async () => {
    await expect(copyUsers(masterWith(), users)).rejects.toThrow('no users');
    expect(users.table.all()).toEqual(own);
  });
});
