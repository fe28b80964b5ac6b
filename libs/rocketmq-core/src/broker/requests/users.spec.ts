import { SavedUsers, unseal, UserTable, type User } from '../../auth/index.js';
import { decodeUserInfo, decodeUserList, parseIp, type AuthGetUser, type AuthListUser } from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';
import { SystemRandom } from '../../runtime/index.js';
import { brokerConfigOf } from '../config/broker-config.js';
import { userRequests } from './users.js';

const boss: User = { username: 'boss', password: 'secret', userType: 'Super', userStatus: 'enable', policies: [] };

describe('the answer to AUTH_GET_USER', () => {
  it.each([
    ['127.0.0.1', false, 'secret'],
    ['::1', false, 'secret'],
    ['10.0.0.1', false, ''],
    ['2001:db8::1', false, ''],
    ['10.0.0.1', true, 'secret'],
  ])('to a super user at %s (TLS: %s) has the password "%s"', async (address, isEncrypted, password) => {
    const users = new SavedUsers(new UserTable([boss]), { load: () => undefined, save: () => Promise.resolve() });
    const { handler } = userRequests.AuthGetUser({ users, config: brokerConfigOf({ authenticationEnabled: true }) });
    const request = {
      header: { username: 'boss' },
      user: 'boss',
      ext: new Map(),
      peer: { remote: { ip: parseIp(address), port: 1 }, isEncrypted },
    };
    const { body } = await (handler(request as unknown as Request<typeof AuthGetUser>) as Promise<{ body: Buffer }>);
    expect(decodeUserInfo(body)).toMatchObject({ username: 'boss', password });
  });
});

describe('the sealed answer to AUTH_LIST_USER over a network', () => {
  const clerk: User = { ...boss, username: 'clerk', password: 'password-of-clerk', userType: 'Normal' };

  function listFor(user: string) {
    const users = new SavedUsers(new UserTable([boss, clerk]), { load: () => undefined, save: () => Promise.resolve() });
    const parts = { users, config: brokerConfigOf({ authenticationEnabled: true }), random: new SystemRandom() };
    const request = { header: { sealed: true }, user, ext: new Map(), peer: { remote: { ip: parseIp('10.0.0.1'), port: 1 } } };
    return (userRequests.AuthListUser(parts).handler(request as unknown as Request<typeof AuthListUser>) as { body: Buffer }).body;
  }

  it('has the passwords, which only the password of the super user opens', () => {
    const body = listFor('boss');
    expect(decodeUserList(unseal(body, boss.password)).map(({ password }) => password)).toEqual([boss.password, clerk.password]);
    expect([body.includes(clerk.password), body.equals(listFor('boss'))]).toEqual([false, false]);
    expect(() => unseal(body, clerk.password)).toThrow('unable to authenticate data');
    expect(() => unseal(body.subarray(0, -1), boss.password)).toThrow('unable to authenticate data');
  });

  it('has no password for another user', () => {
    expect(decodeUserList(listFor('clerk')).map(({ password }) => password)).toEqual(['', '']);
  });
});
