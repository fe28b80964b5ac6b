import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { defaultsOf } from '../../base/index.js';
import { defineCommand, ResponseCode } from '../../protocol/index.js';
import { NodeFileSystem, silentLogger, SystemClock, type Logger } from '../../runtime/index.js';
import { type TestCertificate, TestAuthority } from '../../../testing/certificates.js';
import { eventually, FakeClock } from '../../../testing/index.js';
import { RemotingClient } from '../client.js';
import { route, type Handler } from '../ports.js';
import { RemotingServer } from '../server.js';
import { tlsSettings, type TlsSettings } from '../tls-settings.js';
import { TlsClient, type TlsClientOptions } from './tls-client.js';
import { TlsServer } from './tls-server.js';

const Echo = defineCommand({ code: 9001, name: 'ECHO', access: 'any', request: {}, response: {} });
const timeoutMs = 5000;

describe('a server with TLS', () => {
  const files = new NodeFileSystem();
  let authority: TestAuthority;
  let foreign: TestAuthority;
  let local: TestCertificate;
  let clock: FakeClock;
  let reasons: string[];
  /** For each request, whether its handler saw TLS. */
  let encrypted: boolean[];
  let closing: (() => unknown)[];
  const logger: Logger = { log: (_, message, fields) => void reasons.push((fields?.reason ?? fields?.problem ?? message) as string) };

  beforeAll(() => {
    authority = new TestAuthority();
    foreign = new TestAuthority();
    local = authority.issue('IP:127.0.0.1');
  });
  afterAll(() => {
    authority.remove();
    foreign.remove();
  });
  beforeEach(() => {
    clock = new FakeClock();
    reasons = [];
    encrypted = [];
    closing = [];
  });
  afterEach(async () => {
    for (const close of closing.reverse()) await close();
    expect(clock.timerCount).toBe(0);
  });

  const withCertificate = ({ cert, key }: TestCertificate) => ({ 'tls.server.certPath': cert, 'tls.server.keyPath': key });
  const newTls = (given: Partial<TlsSettings>) =>
    new TlsServer({ settings: { ...defaultsOf(tlsSettings), ...given }, files, clock, logger });

  /** Answers with the body of the request. @returns the port */
  async function serve(given: Partial<TlsSettings> = {}): Promise<number> {
    const tls = newTls({ ...withCertificate(local), ...given });
    const echo: Handler<typeof Echo> = ({ body, peer }) => {
      encrypted.push(peer.isEncrypted);
      return { code: ResponseCode.SUCCESS, body: body && [body] };
    };
    const routes = [route(Echo, echo, 'default')];
    const server = new RemotingServer({ host: '127.0.0.1', port: 0, clock, logger, routes, tls });
    const { port } = await server.start();
    tls.start();
    closing.push(() => Promise.all([server.stop(0), tls.stop()]));
    return port;
  }

  function newClient(options?: TlsClientOptions): RemotingClient {
    const tls = options && new TlsClient({ ca: authority.cert, ...options }, files);
    const client = new RemotingClient({ clock: new SystemClock(), logger: silentLogger, tls });
    closing.push(() => client.close(0));
    return client;
  }

  const ask = async (port: number, options?: TlsClientOptions) =>
    (await newClient(options).invoke(`127.0.0.1:${port}`, Echo, {}, { timeoutMs })).code;

  async function open(port: number): Promise<{ readonly socket: Socket; readonly closed: Promise<unknown> }> {
    const socket = connectPlain({ host: '127.0.0.1', port });
    socket.on('error', () => undefined).resume();
    await once(socket, 'connect');
    closing.push(() => socket.destroy());
    return { socket, closed: once(socket, 'close') };
  }

  async function handshake(port: number, options: ConnectionOptions): Promise<TLSSocket> {
    const socket = connect({ host: '127.0.0.1', port, ca: authority.read(authority.cert), ...options });
    closing.push(() => socket.destroy());
    await once(socket, 'secureConnect');
    return socket.on('error', () => undefined);
  }

  it('serves plain and TLS connections on one port', async () => {
    const port = await serve();
    await expect(ask(port)).resolves.toBe(ResponseCode.SUCCESS);
    await expect(ask(port, {})).resolves.toBe(ResponseCode.SUCCESS);
    expect(encrypted).toEqual([false, true]);
    expect(reasons).toEqual([]);
  });

  it('carries large frames in both directions', async () => {
    const port = await serve();
    const body = Buffer.alloc(3 * 1024 * 1024, 'x');
    const client = newClient({});
    const answers = await Promise.all([1, 2, 3].map(() => client.invoke(`127.0.0.1:${port}`, Echo, {}, { timeoutMs: 30_000, body })));
    expect(answers.every((answer) => answer.body?.equals(body))).toBe(true);
  });

  it('refuses plain clients when TLS is enforced, and TLS clients when it is disabled or has no certificate', async () => {
    const enforcing = await serve({ 'tls.server.mode': 'enforcing' });
    await expect(ask(enforcing, {})).resolves.toBe(ResponseCode.SUCCESS);
    await expect(ask(enforcing)).rejects.toThrow('accept only TLS');
    const disabled = await serve({ 'tls.server.mode': 'disabled' });
    await expect(ask(disabled)).resolves.toBe(ResponseCode.SUCCESS);
    await expect(ask(disabled, {})).rejects.toThrow('may accept only plain connections');
    const bare = await serve({ 'tls.server.certPath': '', 'tls.server.keyPath': '' });
    await expect(ask(bare)).resolves.toBe(ResponseCode.SUCCESS);
    await expect(ask(bare, {})).rejects.toThrow('may accept only plain connections');
    expect(reasons).toEqual([
      expect.stringContaining('is not using TLS'),
      expect.stringContaining('tls.server.mode is disabled'),
      expect.stringContaining('set tls.server.certPath'),
    ]);
  });

  it('does not start without what it was told to use', () => {
    expect(() => newTls({ 'tls.server.mode': 'enforcing' })).toThrow('set tls.server.certPath and tls.server.keyPath');
    expect(() => newTls({ ...withCertificate(local), 'tls.server.keyPath': '/nowhere/a.key' })).toThrow('/nowhere/a.key does not exist');
  });

  describe('that wants a certificate of its clients', () => {
    const settings = () =>
      ({ 'tls.server.mode': 'enforcing', 'tls.server.need.client.auth': 'require', 'tls.server.trustCertPath': authority.cert }) as const;

    it.each(['TLSv1.2', 'TLSv1.3'] as const)('refuses every other client, with %s', async (version) => {
      const port = await serve({ ...settings(), 'tls.protocols': version });
      await expect(ask(port, authority.issue('DNS:client'))).resolves.toBe(ResponseCode.SUCCESS);
      for (const options of [{}, foreign.issue('DNS:client'), authority.issue('DNS:client', { expired: true })])
        await expect(ask(port, options)).rejects.toThrow(/client certificate/);
      expect(reasons).toEqual([
        'the client presented no certificate',
        expect.stringMatching(/^the client certificate is not valid: \w+/),
        'the client certificate is not valid: CERT_HAS_EXPIRED',
      ]);
    });

    it.each(['an authority below a root', 'the certificate itself'])('trusts %s, and so does the client', async (what) => {
      const issuing = new TestAuthority(authority);
      closing.push(() => issuing.remove());
      const [own, expired] = [issuing.issue('IP:127.0.0.1'), issuing.issue('IP:127.0.0.1', { expired: true })];
      await clock.advance(Date.parse(new X509Certificate(issuing.read(own.cert)).validFrom) - clock.now());
      const ca = what === 'the certificate itself' ? issuing.read(own.cert) + issuing.read(expired.cert) : issuing.cert;
      const port = await serve({ ...settings(), ...withCertificate(own), 'tls.server.trustCertPath': ca });
      await expect(ask(port, { ...own, ca })).resolves.toBe(ResponseCode.SUCCESS);
      for (const other of [expired, local]) await expect(ask(port, { ...other, ca })).rejects.toThrow(/client certificate/);
      await expect(ask(await serve(), { ca })).rejects.toThrow('not signed by a trusted certificate authority');
    });

    it.each([
      [{ 'tls.server.mode': undefined }, 'set tls.server.mode=enforcing'],
      [{ 'tls.server.trustCertPath': '' }, 'set tls.server.trustCertPath'],
      [{ 'tls.server.authClient': false }, 'set tls.server.authClient=true'],
    ])('refuses to start with %j, which lets clients get past it', (gap, remedy) => {
      expect(() => newTls({ ...withCertificate(local), ...settings(), ...gap })).toThrow(remedy);
    });

    it('admits clients without TLS, and logs nothing, in a permissive mode that is stated', async () => {
      await expect(ask(await serve({ ...settings(), 'tls.server.mode': 'permissive' }))).resolves.toBe(ResponseCode.SUCCESS);
      expect(reasons).toEqual([]);
    });

    it('does without it when it is optional, and does not check it when it is told so', async () => {
      const unchecked = await serve({ ...settings(), 'tls.server.need.client.auth': 'optional', 'tls.server.authClient': false });
      await expect(ask(unchecked, foreign.issue('DNS:client'))).resolves.toBe(ResponseCode.SUCCESS);
      const optional = await serve({ ...settings(), 'tls.server.need.client.auth': 'optional' });
      await expect(ask(optional, {})).resolves.toBe(ResponseCode.SUCCESS);
      await expect(ask(optional, foreign.issue('DNS:client'))).rejects.toThrow(/client certificate/);
    });
  });

  it('speaks no version before TLS 1.2, and does not renegotiate (CVE-2011-1473)', async () => {
    const port = await serve();
    await expect(handshake(port, { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' })).rejects.toThrow(/version/);
    const socket = await handshake(port, { maxVersion: 'TLSv1.2' });
    const refused = once(socket, 'error');
    socket.renegotiate({}, () => undefined);
    expect(await refused).toEqual([expect.objectContaining({ message: expect.stringContaining('no renegotiation') as string })]);
  });

  it('uses renewed files for new connections, and keeps the open ones', async () => {
    const current = { cert: authority.put('server.pem', local.cert), key: authority.put('server.key', local.key) };
    const port = await serve(withCertificate(current));
    const former = newClient({});
    const askFormer = async () => (await former.invoke(`127.0.0.1:${port}`, Echo, {}, { timeoutMs })).code;
    await askFormer();
    const serialNumber = async () => (await handshake(port, {})).getPeerCertificate().serialNumber;
    const first = await serialNumber();

    const renewed = authority.issue('IP:127.0.0.1');
    authority.put('server.pem', renewed.cert);
    await clock.advance(5000);
    await clock.advance(5000);
    expect(reasons).toEqual([expect.stringContaining('does not match the certificate')]);
    expect(await serialNumber()).toBe(first);

    authority.put('server.key', renewed.key);
    await clock.advance(5000);
    expect(reasons.slice(1)).toEqual(['the TLS certificate was reloaded and will be used for new connections']);
    expect(await serialNumber()).not.toBe(first);
    await expect(askFormer()).resolves.toBe(ResponseCode.SUCCESS);
  });

  it('ends handshakes that are not finished in time, while it serves other clients', async () => {
    const port = await serve();
    const silent = await open(port);
    const slow = await open(port);
    slow.socket.write(Buffer.from('160301', 'hex'));
    await expect(ask(port, {})).resolves.toBe(ResponseCode.SUCCESS);
    await clock.advance(10_000);
    await slow.closed;
    expect(reasons).toEqual(['the TLS handshake did not complete within 10000 ms']);
    expect(silent.socket.destroyed).toBe(false);
    await expect(ask(port, {})).resolves.toBe(ResponseCode.SUCCESS);
  });

  it('ends connections without a first byte in time when TLS is enforced', async () => {
    const port = await serve({ 'tls.server.mode': 'enforcing' });
    const { closed } = await open(port);
    await expect(ask(port, {})).resolves.toBe(ResponseCode.SUCCESS);
    await clock.advance(10_000);
    await closed;
  });

  it('limits the number of unfinished handshakes, without those that clients give up', async () => {
    const port = await serve();
    const begun = await Promise.all(Array.from({ length: 1025 }, () => open(port)));
    for (const { socket } of begun) socket.write(Buffer.from('160301', 'hex'));
    await Promise.race(begun.map(({ closed }) => closed));
    expect(reasons).toEqual(['1024 other TLS handshakes are still in progress']);
    await expect(ask(port)).resolves.toBe(ResponseCode.SUCCESS);
    await expect(ask(port, {})).rejects.toThrow('TLS');
    for (const { socket } of begun) socket.destroy();
    await eventually(
      'a free place for a handshake',
      () => ask(port, {}),
      (code) => code === ResponseCode.SUCCESS,
    );
  });

  it('survives bytes that only begin like TLS', async () => {
    const port = await serve();
    const { socket, closed } = await open(port);
    socket.write(Buffer.from('160301ffffffffffffffffffff', 'hex'));
    await closed;
    expect(reasons).toEqual([expect.stringContaining('the TLS handshake failed')]);
    await expect(ask(port, {})).resolves.toBe(ResponseCode.SUCCESS);
  });

  it('closes an established connection when it receives a damaged record', async () => {
    const port = await serve();
    const { socket, closed } = await open(port);
    const secure = await handshake(port, { socket, maxVersion: 'TLSv1.2' });
    secure.resume();
    socket.write(Buffer.concat([Buffer.from('1703030020', 'hex'), Buffer.alloc(32)]));
    await closed;
    await expect(ask(port, {})).resolves.toBe(ResponseCode.SUCCESS);
  });

  it('refuses a handshake that announces 132 KiB, before its bytes arrive', async () => {
    const { socket, closed } = await open(await serve());
    // One record with the type and the size of a ClientHello (RFC 8446, section 4).
    socket.write(Buffer.from('1603010006' + '01021000' + '0303', 'hex'));
    await closed;
    expect(reasons).toEqual([expect.stringContaining('excessive message size')]);
  });

  it('logs once that its certificate has expired', async () => {
    await clock.advance(Date.UTC(2200, 0) - clock.now());
    await serve();
    await clock.advance(10_000);
    expect(reasons).toEqual(['the TLS certificate has expired: replace the certificate and key files']);
  });
});
