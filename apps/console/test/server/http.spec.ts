import { inputs, type Route } from '../../src/api/index.js';
import { runConsole } from '../../src/program.js';
import { ApiClient, changeHeaders } from './api-client.js';
import { ConsoleFixture, root, withLogin } from './console-fixture.js';

const clusterRoutes = (Object.keys(inputs) as Route[]).filter((route) => !route.endsWith(' session'));
const globals = [Request, Response];

let fixture: ConsoleFixture;
let api: ApiClient;

describe('a console without a login', () => {
  beforeAll(async () => {
    fixture = await ConsoleFixture.start();
    api = await fixture.open({ allowedHosts: ['MQ.example'] });
  });
  afterAll(() => fixture.stop());

  it('serves the page on loopback with a content security policy, and leaves the globals alone', async () => {
    expect(api.url).toMatch(/^http:\/\/127\.0\.0\.1:/);
    const { text, headers } = await api.raw('');
    expect(text).toBe('index.html');
    expect(headers['content-security-policy']).toMatch(/default-src 'none'; script-src 'self';.*frame-ancestors 'none'/);
    expect((await api.raw('api/none')).headers).toMatchObject({ 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' });
    expect([Request, Response]).toEqual(globals);
  });

  it.each([
    ['gzip, br', 'br', 'assets/a.js.br'],
    ['gzip, br;q=0', 'gzip', 'assets/a.js.gz'],
    ['', undefined, 'assets/a.js'],
  ])('chooses the file for Accept-Encoding %j', async (accepted, encoding, file) => {
    const { text, headers } = await api.raw('assets/a.js', { headers: { 'Accept-Encoding': accepted } });
    expect([headers['content-encoding'], headers['content-type'], text]).toEqual([encoding, 'text/javascript; charset=utf-8', file]);
  });

  it.each(['../outside.txt', '..%2Foutside.txt', 'assets/%2e%2e/%2e%2e/outside.txt', '..\\outside.txt', 'assets', 'a%00'])(
    'has no file %s',
    async (path) => {
      expect([400, 404]).toContain((await api.raw(path)).status);
    },
  );

  it.each<[Record<string, string>, string]>([
    [{ Host: 'mq.example:8443' }, 'readOnly'],
    [{ Host: '[::1]:1', Origin: 'http://[::1]:1' }, 'readOnly'],
    [{ Origin: 'https://mq.example' }, 'readOnly'],
    [{ Host: 'localhost.other.example' }, 'host-not-allowed'],
    [{ Origin: 'https://mq.example:444' }, 'cross-site'],
    [{ Origin: 'http://mq.example:444' }, 'add mq.example:444 to allowedHosts'],
    [{ Origin: 'https://mq.example:8443', 'Sec-Fetch-Site': 'same-origin' }, 'readOnly'],
    [{ Origin: 'https://other.example:8443', 'Sec-Fetch-Site': 'same-origin' }, 'cross-site'],
    [{ Origin: 'http://127.0.0.1:1' }, 'cross-site'],
    [{ Origin: 'null' }, 'cross-site'],
    [{ 'Sec-Fetch-Site': 'same-site' }, 'cross-site'],
  ])('answers the headers %j with %s', async (headers, expected) => {
    expect((await api.raw('api/session', { headers })).text).toContain(expected);
  });

  it('refuses every change without its header, and in read-only mode', async () => {
    const readOnly = await fixture.open({ readOnly: true });
    for (const route of clusterRoutes.filter((one) => !one.startsWith('GET '))) {
      const [method, path] = route.split(' ');
      expect((await api.raw(`api/${path}`, { method })).text).toContain('cross-site');
      await expect(readOnly.call(route)).rejects.toMatchObject({ status: 403, code: 'read-only' });
    }
    expect((await readOnly.call('GET overview')).brokers).toHaveLength(1);
  });

  it('names bad input', async () => {
    const post = (body: string) => api.raw('api/message', { method: 'POST', headers: changeHeaders, body });
    await expect(api.call('GET topic', { topic: '<b>' })).rejects.toMatchObject({ status: 400, field: 'topic' });
    await expect(api.call('GET messages', { topic: 'T', begin: '' })).rejects.toMatchObject({ status: 400, field: 'begin' });
    expect(await post('secret')).toMatchObject({ status: 400, text: expect.not.stringContaining('secret') });
    expect(await post(' '.repeat(1024 * 1024 + 1))).toMatchObject({ status: 413 });
  });

  it('runs as a program until it is stopped', async () => {
    let write!: (text: string) => void;
    const session = new Promise<string>((resolve) => (write = resolve)).then((line) =>
      new ApiClient(/http\S+/.exec(line)![0]).call('GET session'),
    );
    const args = ['-n', fixture.cluster.namesrvAddr, '-p', '0', '--readOnly'];
    expect(await runConsole({ args, env: {}, stdout: { write }, stderr: { write }, stopped: session })).toBe(0);
    expect(await session).toEqual({ loginRequired: false, readOnly: true, nameServers: [fixture.cluster.namesrvAddr] });
  });

  it.each([
    [['--port', 'x'], 2, 'port must be'],
    [['--allowedHosts', 'https://mq.example'], 2, 'allowedHosts'],
    [['-n', 'no-port'], 2, 'expected host:port'],
    [['--nonsense'], 2, 'unknown option'],
    [[], 1, 'EADDRINUSE'],
  ])('ends as a program with %j on a used port', async (flags, code, message) => {
    let output = '';
    const stream = { write: (text: string) => (output += text) };
    const args = ['-n', fixture.cluster.namesrvAddr, '-p', new URL(api.url).port, ...flags];
    expect(await runConsole({ args, env: {}, stdout: stream, stderr: stream, stopped: Promise.resolve() })).toBe(code);
    expect(output).toContain(message);
  });
});

describe('a console with a login', () => {
  const shop = { username: 'shop', password: 'secret-of-shop' };
  const loginRequired = { status: 401, code: 'login-required' };

  async function login(user: typeof root): Promise<ApiClient> {
    const viewer = new ApiClient(api.url);
    await viewer.call('POST session', user);
    return viewer;
  }

  // The cluster of docs/operations/security.md, whose name server does not know the users of the broker.
  const inner = { innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'cluster', secretKey: 'secret-of-cluster' }) };
  beforeEach(async () => {
    const whitelists = { authenticationWhitelist: '101,105,106', authorizationWhitelist: '101,105,106' };
    fixture = await ConsoleFixture.start(['broker-a'], { ...withLogin, ...inner }, { ...withLogin, ...inner, ...whitelists });
    api = await fixture.open();
  });
  afterEach(() => fixture.stop());

  it('serves no route before the login or after the logout', async () => {
    expect(await api.call('GET session')).toEqual({ loginRequired: true, readOnly: false, nameServers: [] });
    for (const route of clusterRoutes) await expect(api.call(route)).rejects.toMatchObject(loginRequired);
    const Origin = `https://${new URL(api.url).host}`;
    const { headers } = await api.raw('api/session', { method: 'POST', headers: { ...changeHeaders, Origin }, body: JSON.stringify(root) });
    expect(headers['set-cookie']?.[0]).toMatch(/=[\w-]{43}; HttpOnly; Secure; SameSite=Strict$/);
    const copy = new ApiClient(api.url, { cookie: api.cookie });
    expect(await copy.call('GET session')).toMatchObject({ username: 'root' });
    await api.call('DELETE session');
    await expect(copy.call('GET overview')).rejects.toMatchObject(loginRequired);
  });

  it('gives each user only the rights and the cached data of that user', async () => {
    const admin = await login(root);
    const message = { topic: 'orders', body: 'x' };
    await admin.call('POST user', shop);
    await admin.call('POST topic', { topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
    await fixture.until(
      () => admin.call('GET rates'),
      ({ inRate }) => inRate.includes(0),
    );
    expect((await admin.call('GET topic', { topic: 'orders' })).queues).toHaveLength(1);
    const user = await login(shop);
    expect(await user.call('GET topic', { topic: 'orders' })).toMatchObject({ queues: [], problems: [{ code: 'no-permission' }] });
    expect((await user.call('GET rates')).inRate).not.toContain(0);
    await expect(user.call('GET topics')).rejects.toMatchObject({ code: 'no-permission' });
    await admin.call('PUT policy', { username: 'shop', resource: '*', actions: ['Pub', 'Get', 'List'], decision: 'Allow' });
    expect(await user.call('POST message', message)).toMatchObject({ status: 'SEND_OK' });
    expect((await user.call('GET topics')).topics).toContainEqual({ topic: 'orders', kind: 'normal' });
    const { users } = await admin.call('GET users');
    expect(users.at(-1)).toMatchObject({ username: 'shop', policies: [{ resource: '*', decision: 'Allow' }] });
    await admin.call('DELETE policy', { username: 'shop', resource: '*' });
    await expect(user.call('POST message', message)).rejects.toMatchObject({ code: 'no-permission' });
    const actions = ['Get' as const, 'Sub' as const];
    for (const resource of ['Topic:orders', 'Group:TOOLS_CONSUMER'])
      await admin.call('PUT policy', { username: 'shop', resource, actions, decision: 'Allow' });
    await fixture.until(
      () => user.call('GET messages', { topic: 'orders' }),
      ({ messages }) => messages.length === 1,
    );
    const settings = await admin.call('GET settings', { address: fixture.cluster.broker().address });
    expect(fixture.logs.join()).toContain('POST user');
    expect(JSON.stringify([users, settings, fixture.logs])).not.toContain('secret-of');
  });

  it('ends the sessions of a user whose password has changed', async () => {
    const admin = await login(root);
    await admin.call('POST user', shop);
    const user = await login(shop);
    await admin.call('PUT user', { ...shop, password: 'another-secret' });
    await fixture.until(
      () => user.call('GET session'),
      ({ username }) => username === undefined,
    );
    await admin.call('DELETE user', { username: 'shop' });
    await expect(login({ ...shop, password: 'another-secret' })).rejects.toMatchObject({ code: 'login-failed' });
  });

  it('limits the number and the idle time of sessions', async () => {
    const [first, second] = [await login(root), await login(root)];
    for (let more = 0; more < 15; more++) await login(root);
    await expect(first.call('GET rates')).rejects.toMatchObject(loginRequired);
    await second.call('GET rates');
    fixture.clock.skip(3_600_000);
    await expect(second.call('GET rates')).rejects.toMatchObject(loginRequired);
  });

  it('pauses after ten wrong passwords', async () => {
    for (let n = 0; n < 10; n++) await expect(login({ ...root, password: `wrong-${n}` })).rejects.toMatchObject({ code: 'login-failed' });
    await expect(login({ ...root, username: ' root' })).rejects.toMatchObject({ status: 429 });
    fixture.clock.skip(60_000);
    await login(root);
  });

  it('accepts no password that no broker has checked', async () => {
    await api.call('GET session');
    await fixture.cluster.stopBroker();
    await expect(login(root)).rejects.toMatchObject({ code: 'broker-unreachable' });
    await fixture.cluster.startBroker({ brokerName: 'without-login', ...inner });
    await expect(login(root)).rejects.toMatchObject({ code: 'login-failed' });
  });

  it('acts as the user of its options on loopback', async () => {
    const credentials = { accessKey: root.username, secretKey: root.password };
    const viewer = await fixture.open({ connection: { ...fixture.options.connection, credentials } });
    expect(await viewer.call('GET users')).toMatchObject({ enabled: true, problems: [] });
  });
});
