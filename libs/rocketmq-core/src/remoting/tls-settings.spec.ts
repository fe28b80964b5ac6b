import { defaultsOf, parseSettings, printSettings } from '../base/index.js';
import { MemoryFileSystem } from '../../testing/index.js';
import { clientTlsOptions, materialOf, tlsSettings, withConfigFile, type TlsSettings } from './tls-settings.js';

const settingsOf = (given: Partial<TlsSettings>): TlsSettings => ({ ...defaultsOf(tlsSettings), ...given });

describe('the TLS settings of Apache', () => {
  it('print no password', () => {
    const printed = new Map(printSettings(tlsSettings, settingsOf({ 'tls.server.keyPassword': 'secret' })));
    expect(printed.get('tls.server.keyPassword')).toBe('******');
    expect(printed.get('tls.client.keyPassword')).toBe('');
  });

  it('print no private key, whichever setting contains it', () => {
    const bundle = '-----BEGIN CERTIFICATE-----public-----END CERTIFICATE----------BEGIN EC PRIVATE KEY-----secret';
    const keys = Object.keys(tlsSettings).filter((key) => key.endsWith('Path'));
    const printed = new Map(printSettings(tlsSettings, settingsOf(Object.fromEntries(keys.map((key) => [key, bundle])))));
    expect(keys.map((key) => printed.get(key))).toEqual(Array(6).fill('******'));
  });

  it('have the cipher suites of Java', () => {
    const java = [
      'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
      'TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384',
      'TLS_RSA_WITH_AES_128_CBC_SHA',
      'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
      'TLS_AES_128_GCM_SHA256',
    ];
    const { ciphers } = materialOf(settingsOf({ 'tls.ciphers': java.join(', ') }), 'server');
    expect(ciphers?.split(':')).toEqual([
      'ECDHE-RSA-AES128-GCM-SHA256',
      'ECDHE-RSA-AES256-SHA384',
      'AES128-SHA',
      'ECDHE-ECDSA-CHACHA20-POLY1305',
      'TLS_AES_128_GCM_SHA256',
    ]);
  });

  it('have versions from TLS 1.2 on', () => {
    const versions = (protocols: string) => materialOf(settingsOf({ 'tls.protocols': protocols }), 'server');
    expect(versions('')).toEqual({});
    expect(versions('TLSv1.3')).toEqual({ minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' });
    expect(versions('TLSv1.3, TLSv1.2')).toEqual({ minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3' });
    expect(parseSettings(tlsSettings, new Map([['tls.protocols', 'TLSv1.1,TLSv1.2']])).problems).toHaveLength(1);
  });

  it('are taken from the configuration file first, except for the mode', () => {
    const files = new MemoryFileSystem();
    const given = { 'tls.config.file': '/tls.properties', 'tls.client.certPath': '/old.pem', 'tls.client.keyPath': '/own.key' } as const;
    const written = 'tls.server.mode=disabled\ntls.client.certPath=/new.pem\ntls.client.authServer=false\nother=1\n';
    write(files, written);
    const settings = withConfigFile(settingsOf(given), files);
    expect(settings['tls.server.mode']).toBeUndefined();
    expect(clientTlsOptions(settings)).toEqual({ cert: '/new.pem', key: '/own.key', rejectUnauthorized: false });
    write(files, 'tls.server.need.client.auth=yes\n');
    expect(() => withConfigFile(settingsOf(given), files)).toThrow('/tls.properties: tls.server.need.client.auth=yes is invalid');
    expect(() => withConfigFile(settingsOf({ 'tls.config.file': '/none' }), files)).toThrow('/none does not exist');
  });

  const withFile = (content: string | Buffer, given: Partial<TlsSettings> = {}) => {
    const files = new MemoryFileSystem();
    write(files, content);
    return withConfigFile(settingsOf({ ...given, 'tls.config.file': '/tls.properties' }), files);
  };
  const required = 'tls.server.need.client.auth=require';

  it.each([
    ['a byte order mark', `\uFEFF${required}\r\n`],
    ['UTF-16', Buffer.from(`\uFEFF${required}\r\n`, 'utf16le')],
    ['full-width separators', `\u3000${required.replace('=', '＝')}`],
  ])('are read from a file with %s', (_, content) => {
    expect(withFile(content)['tls.server.need.client.auth']).toBe('require');
  });

  it.each([`-D${required}`, 'tls.server.needClientAuth=require'])('refuse the line %s', (line) => {
    expect(() => withFile(`tls.test.mode.enable=false\n${line}`)).toThrow(/^\/tls.properties: \S+ is not a TLS setting \(line 2\)$/);
  });

  it('let the file demand TLS, and never switch it off', () => {
    const strict = { 'tls.server.mode': 'enforcing', useTLS: true } as const;
    expect(withFile('tls.server.mode=enforcing\ntls.enable=true')).toMatchObject(strict);
    expect(withFile('tls.server.mode=permissive\nuseTLS=false', strict)).toMatchObject(strict);
    expect(withFile('tls.server.mode=permissive')['tls.server.mode']).toBe('permissive');
  });

  it('quote neither a password in another encoding nor a key in the place of its path', () => {
    expect(() => withFile(Buffer.from('tls.server.keyPassword=hiddenü', 'latin1'))).toThrow('line 1, tls.server.keyPassword=…, contains');
    const given = { 'tls.server.keyPath': '-----BEGIN PRIVATE KEY-----hidden', 'tls.client.keyPath': '/a.key' };
    expect(Object.fromEntries(printSettings(tlsSettings, settingsOf(given)))).toMatchObject({ ...given, 'tls.server.keyPath': '******' });
  });
});

function write(files: MemoryFileSystem, text: string | Buffer): void {
  files.removeSync('/tls.properties');
  const file = files.openSync('/tls.properties', 'create');
  file.writeSync(Buffer.from(text), 0);
  file.closeSync();
}
