import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { namesrvSettings } from 'rocketmq-core/internal/namesrv';
import { freeListenPort, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { brokerSettings } from 'rocketmq-core/internal/broker';
import { runNamesrv } from '../../namesrv/src/namesrv-app.js';
import { runBroker } from '../src/broker-app.js';

let folder: string;
let cleanUps: (() => unknown)[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'protections-'));
  cleanUps = [() => rmSync(folder, { recursive: true })];
});
afterEach(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

describe.each([
  ['rocketmq-broker', runBroker],
  ['rocketmq-namesrv', runNamesrv],
])('the settings of %s', (_, run) => {
  async function check(file: string, env: Record<string, string> = {}, flags: string[] = []) {
    const [path, process] = [join(folder, 'server.conf'), new ScriptedProcess()];
    writeFileSync(path, file);
    return { code: await run(process.door(['-p', '-c', path, ...flags], env)), stderr: process.stderr };
  }

  it.each<[string, Record<string, string>, string]>([
    ['tls.sever.mode=enforcing', {}, 'tls.sever.mode is unknown (line 1 of the file): write tls.server.mode'],
    ['-Dtls.server.mode=enforcing', {}, 'write tls.server.mode'],
    ['authenticationEnable=true', {}, 'write authenticationEnabled'],
    ['aclEnabled=true', {}, 'write aclEnable'],
    ['initAuthenticationUsr={"username":"admin","password":"hidden"}', {}, 'write initAuthenticationUser'],
    ['tls.server.mode=permissive', { ROCKETMQ_TLS_SEVER_MODE: 'enforcing' }, 'write ROCKETMQ_TLS_SERVER_MODE'],
    ['', { ROCKETMQ_AUTHORISATION_ENABLED: 'true' }, 'write ROCKETMQ_AUTHORIZATION_ENABLED'],
    ['', { JAVA_OPT_EXT: '-Dtls.sever.mode=enforcing' }, '-Dtls.sever.mode in JAVA_OPT_EXT would be ignored'],
    ['', { JAVA_OPT_EXT: '-Dtls.server.mode=enforce' }, 'one of disabled, permissive, enforcing'],
    ['', { JAVA_OPT: '-DauthenticationEnabled=true' }, 'set authenticationEnabled'],
    ['', { JAVA_TOOL_OPTIONS: '-Dtls.server.mode=enforcing' }, 'set tls.server.mode'],
  ])('are refused with the file "%s" and the variables %j', async (file, env, remedy) => {
    const { code, stderr } = await check(file, env);
    expect([code, stderr]).toEqual([64, expect.stringContaining(remedy)]);
    expect(stderr).not.toContain('hidden');
  });

  it('are not started without a file of Java options that has a misspelt line', async () => {
    const [path, process] = [join(folder, 'tls.properties'), new ScriptedProcess()];
    writeFileSync(path, 'tls.sever.mode=enforcing');
    const env = { JAVA_OPT_EXT: `-Dtls.config.file=${path}`, ROCKETMQ_STORE_PATH_ROOT_DIR: folder };
    const code = await run(process.door(['--listenPort=0', '--managementPort=-1'], env));
    expect([code, process.stderr]).toEqual([1, expect.stringContaining('tls.sever.mode is not a TLS setting')]);
  });

  it('are refused with a misspelt flag', async () => {
    expect(await check('', {}, ['--tls.sever.mode=enforcing'])).toMatchObject({ code: 64 });
  });

  it.each<[string, Record<string, string>]>([
    ['authenticationEnable=false\naclEnabled=false\ntls.sever.mode=permissive', {}],
    ['tls.server.mode=enforcing\ntls.sever.mode=enforcing', {}],
    ['listenProt=1\nsomethingElse=true', {}],
    ['brokerZone=eu-1', {}],
    ['', { ROCKETMQ_USERS: 'true', ROCKETMQ_BROKER_NODE: '2', ROCKETMQ_TLS: 'true', ROCKETMQ_TLS_CA: 'mq.pem' }],
    ['', { ROCKETMQ_HA_TLS_ENABLE: 'true', JAVA_TOOL_OPTIONS: '-Dtls.enable=true' }],
  ])('are accepted with the file "%s" and the variables %j', async (file, env) => {
    expect(await check(file, env)).toMatchObject({ code: 0 });
  });

  it('take no key of the other server for a misspelt protection', async () => {
    const [own, other] = run === runBroker ? [brokerSettings, namesrvSettings] : [namesrvSettings, brokerSettings];
    const lines = Object.keys(other).flatMap((key) => (key in own ? [] : [`${key}=true`]));
    expect((await check(lines.join('\n'))).stderr).not.toContain('is unknown');
  });
});

describe('a broker with a name server inside', () => {
  async function start(password: string, more: Record<string, string> = {}) {
    const [process, port] = [new ScriptedProcess(), await freeListenPort()];
    const namesrvAddr = `127.0.0.1:${port}`;
    const flags = {
      enableInnerNamesrv: 'true',
      namesrvAddr,
      listenPort: '0',
      managementPort: '-1',
      grpcServerPort: '-1',
      storePathRootDir: join(folder, 'store'),
      mappedFileSizeCommitLog: '8388608',
      authenticationEnabled: 'true',
      initAuthenticationUser: JSON.stringify({ username: 'admin', password }),
      innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'cluster', secretKey: 'cluster-secret' }),
      ...more,
    };
    const argv = Object.entries(flags).map(([key, value]) => `--${key}=${value}`);
    const end = runBroker(process.door(argv, { ROCKETMQ_INNER_NAMESRV_LISTEN_PORT: String(port) }));
    const stop = () => (process.signals.emit('SIGTERM'), end);
    cleanUps.push(stop);
    const ready = await Promise.race([process.line('ready'), end.then(() => Promise.reject(new Error(process.stderr)))]);
    const adminWith = async (secretKey: string, accessKey = 'admin') => {
      const client = new ClientInstance({ namesrvAddr, credentials: { accessKey, secretKey }, logger: { log: () => undefined } });
      cleanUps.push(() => client.shutdown(0));
      await client.start();
      return client.admin();
    };
    /** The passwords with which the name server answers. */
    const accepted = async () => {
      const passwords = ['first', 'second', 'third'];
      const results = await Promise.allSettled(passwords.map(async (one) => (await adminWith(one)).topics.route('TBW102')));
      return passwords.filter((_, at) => results[at]?.status === 'fulfilled');
    };
    return { stop, adminWith, accepted, broker: { address: String(ready.address) } };
  }

  it('has one administrator, whom updateUser, the setting and deleteUser change for both servers', async () => {
    const first = await start('first');
    await (await first.adminWith('first')).users.update({ username: 'admin', password: 'second' }, first.broker);
    expect(await first.accepted()).toEqual(['second']);
    await first.stop();
    const restarted = await start('first');
    expect(await restarted.accepted()).toEqual(['second']);
    await restarted.stop();
    const changed = await start('third');
    expect(await changed.accepted()).toEqual(['third']);
    const { users } = await changed.adminWith('cluster-secret', 'cluster');
    await users.create({ username: 'successor', password: 'secret', userType: 'Super' }, changed.broker);
    await users.delete('admin', changed.broker);
    expect(await changed.accepted()).toEqual([]);
  });

  it('takes a policy, and starts with one, only if authorizationEnabled is stated', async () => {
    const deny = async ({ adminWith, broker }: Awaited<ReturnType<typeof start>>, username: string) => {
      const { users, acls } = await adminWith('first');
      await users.create({ username, password: 'secret' }, broker);
      await acls.put(username, [{ resource: 'Topic:salaries', actions: ['All'], decision: 'Deny' }], broker);
    };
    const unstated = await start('first');
    await expect(deny(unstated, 'shop')).rejects.toThrow('set authorizationEnabled=true');
    await unstated.stop();
    const stated = await start('first', { authorizationEnabled: 'false' });
    await deny(stated, 'billing');
    await stated.stop();
    await expect(start('first')).rejects.toThrow('the user billing has policies');
  });
});
