import { assertKeepsAdministrator } from './last-administrator.js';
import type { AccessSettings } from './settings.js';
import type { User } from './user.js';

const superUser = (username: string) => ({ username, password: 'secret', userType: 'Super', userStatus: 'enable' }) as User;

function deleteAdmin(initAuthenticationUser: string): void {
  const innerClientAuthenticationCredentials = '{"accessKey":"cluster","secretKey":"secret"}';
  const settings = { authenticationEnabled: true, initAuthenticationUser, innerClientAuthenticationCredentials } as AccessSettings;
  assertKeepsAdministrator(superUser('admin'), undefined, ['admin', 'cluster'].map(superUser), settings);
}

describe('the user with which the servers sign', () => {
  it('is no administrator after initAuthenticationUser has been removed from the settings', () => {
    expect(() => deleteAdmin('')).toThrow('admin is the last administrator');
  });

  it('is an administrator if initAuthenticationUser names it too', () => {
    expect(() => deleteAdmin('{"username":"cluster","password":"secret"}')).not.toThrow();
  });
});
