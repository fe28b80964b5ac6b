import { bool, choice, messageOf, OperationFailed, parseSettings, type Setting, type SettingsOf, text, unlessSet } from '../base/index.js';
import { type FileSystem, readSettingsFile } from '../runtime/index.js';
import { TlsClient, type TlsClientOptions } from './sockets/tls-client.js';
import type { TlsMaterial } from './sockets/secure-context.js';

const PROTOCOLS = ['TLSv1.2', 'TLSv1.3'] as const;

/** Never printed: logs, administrators and `--printConfigItem` show the settings. */
export const password = (doc: string): Setting<string> => ({
  ...text('', doc),
  secret: true,
  print: (value) => (value === '' ? '' : '******'),
});

/** The path of a private key, which is printed, or the key as PEM text, which is not. */
export const keyPath = (doc: string): Setting<string> => ({
  ...text('', doc),
  secret: true,
  print: (value) => (value.includes('-----') ? '******' : value),
});

/** The path of a certificate, or its PEM text, which may be a bundle that also contains the private key. */
export const certPath = (doc: string): Setting<string> => ({
  ...keyPath(doc),
  print: (value) => (value.includes('PRIVATE KEY-----') ? '******' : value),
});

const protocols: Setting<string> = {
  ...text('', 'Comma-separated list of the allowed TLS versions, TLSv1.2 and TLSv1.3. If empty, both are allowed.'),
  accepts: 'TLSv1.2, TLSv1.3 or both, separated by a comma',
  parse: (value) => (listOf(value).every((one) => (PROTOCOLS as readonly string[]).includes(one)) ? value : undefined),
};

/** TLS settings of both servers, with Apache's names. As Java: TlsSystemConfig, where they are system properties. */
export const tlsSettings = {
  'tls.server.mode': unlessSet(
    choice(
      ['disabled', 'permissive', 'enforcing'],
      'permissive',
      'Whether TLS connections are refused, accepted alongside plain ones, or required. TLS requires a certificate. If empty, the mode is permissive.',
    ),
  ),
  'tls.config.file': text(
    '',
    'Java properties file that contains the tls.* settings. Its values take precedence. The default in Apache RocketMQ is /etc/rocketmq/tls.properties.',
  ),
  'tls.server.certPath': certPath('Certificate chain of this server, in PEM format.'),
  'tls.server.keyPath': keyPath('Private key for tls.server.certPath, in PEM format.'),
  'tls.server.keyPassword': password('Password for the private key in tls.server.keyPath.'),
  'tls.server.need.client.auth': choice(
    ['none', 'optional', 'require'],
    'none',
    'Whether clients are asked for a certificate. With require, also set tls.server.mode and tls.server.trustCertPath.',
  ),
  'tls.server.authClient': bool(true, "Whether a client's certificate must be valid. The default in Apache RocketMQ is false."),
  'tls.server.trustCertPath': certPath(
    'CA certificates used to verify clients. If empty, the well-known certificate authorities are trusted.',
  ),
  useTLS: unlessSet(bool(false, 'Whether this server connects to other servers over TLS. If empty, the value of tls.enable applies.')),
  'tls.enable': unlessSet(bool(false, 'Alternative name for useTLS. If empty, TLS is used only with tls.server.mode=enforcing.')),
  'tls.client.certPath': certPath('Certificate that this server presents to other servers, in PEM format.'),
  'tls.client.keyPath': keyPath('Private key for tls.client.certPath, in PEM format.'),
  'tls.client.keyPassword': password('Password for the private key in tls.client.keyPath.'),
  'tls.client.authServer': bool(true, 'Whether other servers must present a valid certificate. The default in Apache RocketMQ is false.'),
  'tls.client.trustCertPath': certPath(
    'CA certificates used to verify other servers. If empty, the well-known certificate authorities are trusted.',
  ),
  'tls.client.serverName': text(
    '',
    'Name that the certificates of other servers must contain. If empty, the address of the server is expected. Apache RocketMQ does not have this setting and does not verify names.',
  ),
  'tls.ciphers': text('', 'Cipher suites, separated by commas. If empty, the Node.js defaults are used.'),
  'tls.protocols': protocols,
} as const;

export type TlsSettings = SettingsOf<typeof tlsSettings>;

/**
 * The settings with those of `tls.config.file`, which take precedence as in Apache.
 * @throws OperationFailed `refused` when the file does not exist or has a wrong value, `io` when it cannot be read
 */
export function withConfigFile(settings: TlsSettings, files: FileSystem): TlsSettings {
  const path = settings['tls.config.file'];
  if (path === '') return settings;
  const written = readConfigFile(path, files);
  // Java ignores these three keys in the file. Here the file may demand TLS, so that its author gets no plain connections, but cannot switch it off.
  const writtenMode = written['tls.server.mode'] === 'disabled' ? undefined : written['tls.server.mode'];
  const mode = writtenMode === 'enforcing' ? writtenMode : (settings['tls.server.mode'] ?? writtenMode);
  const useTLS = (written.useTLS ?? written['tls.enable']) === true ? true : settings.useTLS;
  return { ...settings, ...written, 'tls.config.file': path, 'tls.server.mode': mode, 'tls.enable': settings['tls.enable'], useTLS };
}

function readConfigFile(path: string, files: FileSystem): Partial<TlsSettings> {
  const rows = new Map(rowsOf(path, files).map((row) => [row.key, row]));
  const placeOf = (key: string) => ` (line ${rows.get(key)?.line})`;
  const given = new Map([...rows].map(([key, { value }]) => [key, value]));
  const { values, problems, unknown } = parseSettings(tlsSettings, given, placeOf);
  // Ignoring a misspelt key, or one copied with its -D, could leave a check switched off.
  const misspelt = unknown.filter((key) => /tls/i.test(key) && key !== 'tls.test.mode.enable');
  const all = [...problems, ...misspelt.map((key) => `${key} is not a TLS setting${placeOf(key)}`)];
  if (all.length > 0) throw new OperationFailed('refused', `${path}: ${all.join('; ')}`);
  return Object.fromEntries(Object.entries(values).filter(([key]) => given.has(key)));
}

function rowsOf(path: string, files: FileSystem): ReturnType<typeof readSettingsFile> {
  const content = files.readFileSync(path);
  if (content === undefined) throw new OperationFailed('refused', `the file tls.config.file=${path} does not exist`);
  try {
    return readSettingsFile(content);
  } catch (cause) {
    throw new OperationFailed('refused', `${path}: ${messageOf(cause)}`, { cause });
  }
}

/** @returns how clients would get past a required certificate, unless the operator has chosen a mode that admits them */
export function clientCheckProblem(settings: TlsSettings): string | undefined {
  const mode = settings['tls.server.mode'];
  if (settings['tls.server.need.client.auth'] !== 'require' || mode === 'disabled') return undefined;
  const gaps: string[] = [];
  if (mode === undefined)
    gaps.push('clients could connect without TLS: set tls.server.mode=enforcing, or tls.server.mode=permissive to admit them');
  if (!settings['tls.server.authClient']) gaps.push('every certificate would be accepted: set tls.server.authClient=true');
  if (settings['tls.server.trustCertPath'] === '')
    gaps.push('no certificate authority of yours would be required: set tls.server.trustCertPath');
  return gaps.length === 0 ? undefined : `tls.server.need.client.auth=require, but ${gaps.join('. Also, ')}`;
}

/**
 * How a server connects to others: undefined for plain connections.
 * @throws OperationFailed `refused` when a certificate, a key or a setting cannot be used, `io` when a file cannot be read
 */
export function outgoingTls(given: TlsSettings, files: FileSystem): TlsClient | undefined {
  const settings = withConfigFile(given, files);
  return usesTls(settings) ? tlsClientOf(settings, files) : undefined;
}

/** As `outgoingTls`, in the form that a `ClientInstance` takes. */
export function outgoingTlsOptions(given: TlsSettings, files: FileSystem): TlsClientOptions | undefined {
  const settings = withConfigFile(given, files);
  return usesTls(settings) ? clientTlsOptions(settings) : undefined;
}

const usesTls = (settings: TlsSettings): boolean =>
  settings.useTLS ?? settings['tls.enable'] ?? settings['tls.server.mode'] === 'enforcing';

/** The TLS client of a server. Its errors name the settings of the server. @throws OperationFailed as `outgoingTls` */
export const tlsClientOf = (settings: TlsSettings, files: FileSystem): TlsClient =>
  new TlsClient(clientTlsOptions(settings), files, { ca: 'tls.client.trustCertPath', servername: 'tls.client.serverName' });

export function clientTlsOptions(settings: TlsSettings): TlsClientOptions {
  const servername = unlessEmpty(settings['tls.client.serverName']);
  return { ...materialOf(settings, 'client'), servername, rejectUnauthorized: settings['tls.client.authServer'] };
}

export function materialOf(settings: TlsSettings, end: 'client' | 'server'): TlsMaterial {
  const versions = listOf(settings['tls.protocols']);
  return {
    ca: unlessEmpty(settings[`tls.${end}.trustCertPath`]),
    cert: unlessEmpty(settings[`tls.${end}.certPath`]),
    key: unlessEmpty(settings[`tls.${end}.keyPath`]),
    passphrase: unlessEmpty(settings[`tls.${end}.keyPassword`]),
    ciphers: unlessEmpty(listOf(settings['tls.ciphers']).map(openSslName).join(':')),
    minVersion: PROTOCOLS.find((version) => versions.includes(version)),
    maxVersion: PROTOCOLS.findLast((version) => versions.includes(version)),
  };
}

const unlessEmpty = (value: string) => (value === '' ? undefined : value);

const listOf = (value: string): string[] =>
  value
    .split(',')
    .map((one) => one.trim())
    .filter((one) => one !== '');

/** TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 of Java is ECDHE-RSA-AES128-GCM-SHA256 for OpenSSL. Names of TLS 1.3 are the same for both. */
function openSslName(name: string): string {
  if (!name.includes('_WITH_')) return name;
  return name
    .replace(/^TLS_/, '')
    .replace(/^RSA_WITH_/, '')
    .replace('_WITH_', '_')
    .replace(/AES_(\d+)_(CBC_)?/, 'AES$1_')
    .replace(/(CHACHA20_POLY1305)_SHA256/, '$1')
    .replaceAll('_', '-');
}
