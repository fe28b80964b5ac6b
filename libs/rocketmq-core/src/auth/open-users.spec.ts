import { MemoryFileSystem } from '../../testing/index.js';
import { defaultsOf } from '../base/index.js';
import type { Logger } from '../runtime/index.js';
import type { OpenOptions } from './open-users.js';
import { serverAccess, type ServerAccess } from './server-access.js';
import { accessSettings, type AccessSettings } from './settings.js';
import { UserFile } from './user-file.js';

let warnings: string[];
let source: UserFile;
const logger: Logger = { log: (level, text) => void (level !== 'info' && warnings.push(text)) };

beforeEach(() => {
  warnings = [];
  source = new UserFile('/store', new MemoryFileSystem(), logger);
});

async function start(password: string, given: Partial<AccessSettings> = {}, options?: OpenOptions): Promise<ServerAccess> {
  const initAuthenticationUser = JSON.stringify({ username: 'admin', password });
  const settings = { ...defaultsOf(accessSettings), authenticationEnabled: true, initAuthenticationUser, ...given };
  const access = serverAccess({ settings, cluster: 'C', source, logger });
  await access.open(options);
  return access;
}

describe('the password in initAuthenticationUser', () => {
  const accepted = (access: ServerAccess) =>
    ['first', 'second', 'third'].filter((password) => access.mayRead({ username: 'admin', password, address: '127.0.0.1' }));
  const update = ({ users }: ServerAccess, password: string) => users.change('admin', (user) => user && { ...user, password });

  it('replaces the saved one whenever the setting has changed', async () => {
    for (const password of ['first', 'second', 'first']) expect(accepted(await start(password))).toEqual([password]);
    expect(warnings).toEqual([]);
  });

  it('does not undo updateUser while the setting stays the same', async () => {
    await update(await start('first'), 'second');
    expect(accepted(await start('first'))).toEqual(['second']);
    expect(accepted(await start('third'))).toEqual(['third']);
    expect(warnings).toEqual([]);
  });

  it('keeps a password that an earlier release has saved, and says so once', async () => {
    await source.save([{ username: 'admin', password: 'first', userType: 'Super', userStatus: 'enable', policies: [] }]);
    expect([accepted(await start('second')), accepted(await start('second'))]).toEqual([['first'], ['first']]);
    expect(warnings).toEqual([expect.stringContaining('rocketmq updateUser')]);
    expect(accepted(await start('third'))).toEqual(['third']);
  });

  it('is applied by a slave at its promotion, even after another restart', async () => {
    await start('first');
    for (let starts = 0; starts < 2; starts++) expect(accepted(await start('second', {}, { isSlave: true }))).toEqual(['first']);
    expect(accepted(await start('second'))).toEqual(['second']);
  });

  it('is dropped by a slave that has copied a later password', async () => {
    await start('first');
    await update(await start('second', {}, { isSlave: true }), 'third');
    expect(accepted(await start('second'))).toEqual(['third']);
  });
});

describe('policies at a server with logins', () => {
  const policies = [{ entries: [{ resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow' }] }];
  const more = [
    { username: 'shop', password: 'secret', policies },
    { username: 'plain', password: 'secret' },
  ];
  const readSalaries =
    ({ control }: ServerAccess, username: string) =>
    () =>
      control.demand(username, [{ type: 'Topic', name: 'salaries', actions: ['Sub'] }], Buffer.alloc(4));

  it('end the start until authorizationEnabled is stated', async () => {
    expect(readSalaries(await start('first', { authorizationEnabled: true }, { more }), 'shop')).toThrow('no policy allows it');
    await expect(start('first')).rejects.toThrow('the user shop has policies, but authorizationEnabled is not set');
    expect(readSalaries(await start('first', { authorizationEnabled: false }), 'shop')).not.toThrow();
    expect(warnings).toEqual([]);
  });

  it('are not saved by a migration that is refused', async () => {
    await expect(start('first', {}, { more })).rejects.toThrow('set authorizationEnabled=true');
    expect((await start('first')).users.table.find('shop')).toBeUndefined();
  });

  it('do not end a change of role, after which they are in force', async () => {
    await start('first', { authorizationEnabled: true }, { more });
    const promoted = await start('first', {}, { isRoleChange: true });
    expect(readSalaries(promoted, 'shop')).toThrow('no policy allows it');
    expect(readSalaries(promoted, 'plain')).not.toThrow();
  });
});
