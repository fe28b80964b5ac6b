import { constants, createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions, type SecureVersion } from 'node:tls';
import { codeOf, messageOf, OperationFailed } from '../../base/index.js';
import type { FileSystem } from '../../runtime/index.js';
import { pemBlocks } from './pem.js';
import { asTrustAnchor } from './trust-anchors.js';

/** PEM text, its bytes, or the path of a PEM file. */
type PemSource = string | Uint8Array;

/** The certificate and trusted authorities of one end of a TLS connection. The names are those of Node's `tls.createSecureContext`. */
export interface TlsMaterial {
  readonly ca?: PemSource | readonly PemSource[] | undefined;
  readonly cert?: PemSource | undefined;
  readonly key?: PemSource | undefined;
  readonly passphrase?: string | undefined;
  readonly ciphers?: string | undefined;
  readonly minVersion?: SecureVersion | undefined;
  readonly maxVersion?: SecureVersion | undefined;
}

/** The errors for an encrypted key that is opened without a password. */
const MISSING_PASSWORD: ReadonlySet<unknown> = new Set(['ERR_OSSL_CRYPTO_INTERRUPTED_OR_CANCELLED', 'ERR_MISSING_PASSPHRASE']);
/** The key is encrypted with RC4 or DES, which the instructions of older Apache releases suggest. */
const OLD_CIPHER = 'ERR_OSSL_EVP_UNSUPPORTED';
const CONVERT = '. Convert DER with openssl x509 -inform der, and PKCS#12 with openssl pkcs12';

interface Pem {
  readonly blocks: readonly string[];
  /** For messages: the path, or nothing. Never the text, which may be a key. */
  readonly place: string;
}

/**
 * Reads and checks everything, so that an error names the file at fault instead of a failing handshake.
 * @throws OperationFailed with reason `refused`, or `io` when a file cannot be read
 */
export function secureContextOptions(material: TlsMaterial, files: FileSystem): SecureContextOptions {
  const { ca, ciphers, minVersion = 'TLSv1.2', maxVersion } = material;
  const trusted = ca === undefined ? undefined : [ca].flat().map((source) => readPem('trusted certificate', source, files));
  for (const pem of trusted ?? []) certificateOf('trusted certificate', pem);
  const options = {
    ...identityOf(material, files),
    ca: trusted?.map(({ blocks }) => blocks.map(asTrustAnchor).join('')),
    allowPartialTrustChain: trusted !== undefined,
    ciphers,
    minVersion,
    maxVersion,
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
  };
  try {
    createSecureContext(options);
  } catch (error) {
    throw refusal(
      `failed to set up TLS with the configured certificate, cipher suites and versions: ${openSslText(error as Error)}`,
      error,
    );
  }
  return options;
}

function identityOf({ cert, key, passphrase }: TlsMaterial, files: FileSystem): SecureContextOptions {
  if (cert === undefined && key === undefined) return {};
  if (cert === undefined) throw refusal('a private key is configured without its certificate');
  if (key === undefined) throw refusal('a certificate is configured without its private key');
  if (passphrase !== undefined && typeof passphrase !== 'string') throw refusal('the password of the private key must be a string');
  const certificate = readPem('certificate', cert, files);
  const privateKey = readPem('private key', key, files);
  const opened = openKey(privateKey, passphrase);
  if (!certificateOf('certificate', certificate).checkPrivateKey(opened))
    throw refusal(`the private key${privateKey.place} does not match the certificate${certificate.place}`);
  return { cert: certificate.blocks.join(''), key: privateKey.blocks.join(''), passphrase };
}

function readPem(what: string, source: PemSource, files: FileSystem): Pem {
  if (typeof source !== 'string' && !ArrayBuffer.isView(source)) throw refusal(`the ${what} must be a string or a buffer`);
  if (typeof source !== 'string' || source.includes('-----BEGIN')) return { blocks: pemBlocks(Buffer.from(source)), place: '' };
  if (source.trim() === '') throw refusal(`the ${what} is empty`);
  // A key without its first and last line must not reach a log as the name of a missing file.
  if (/\n|-----END|^[\w+/=]{100,}$|^[A-Za-z0-9+/]{64}(\\n| )/.test(source))
    throw refusal(`the ${what} is neither PEM text nor the path of a file`);
  const bytes = readFile(what, source, files);
  if (bytes === undefined) throw refusal(`the ${what} file ${source} does not exist`);
  return { blocks: pemBlocks(bytes), place: ` in ${source}` };
}

function readFile(what: string, path: string, files: FileSystem): Buffer | undefined {
  try {
    return files.readFileSync(path);
  } catch (cause) {
    throw new OperationFailed('io', `failed to read the ${what} from ${path}: ${messageOf(cause)}`, { cause });
  }
}

/** Checks every certificate, because OpenSSL ignores the rest of a list after a damaged one. @returns the first */
function certificateOf(what: string, { blocks, place }: Pem): X509Certificate {
  const [first = '', ...others] = blocks.filter((block) => block.includes('CERTIFICATE-----'));
  try {
    for (const other of others) new X509Certificate(other);
    return new X509Certificate(first);
  } catch (error) {
    throw refusal(`the ${what}${place} is not a certificate in PEM format${blocks.length === 0 ? CONVERT : ''}`, error);
  }
}

function openKey({ blocks, place }: Pem, passphrase: string | undefined): KeyObject {
  // The error is that of the last block which OpenSSL has tried, so a certificate in the same file would hide the cause.
  const key = blocks.filter((block) => block.includes('PRIVATE KEY-----')).join('');
  try {
    return createPrivateKey({ key, passphrase });
  } catch (error) {
    throw refusal(`the private key${place} ${keyProblem(key, passphrase, error)}`, error);
  }
}

function keyProblem(key: string, passphrase: string | undefined, error: unknown): string {
  if (codeOf(error) === OLD_CIPHER)
    return 'is encrypted with a cipher that is no longer secure: convert it with openssl pkcs8 -topk8 -provider legacy -provider default -in old.key -out new.key';
  if (!asksForPassword(key)) return 'is not a private key in PEM format';
  if (passphrase === undefined) return 'is encrypted, but no password is configured';
  return 'could not be decrypted with the configured password: the password is wrong, or the key is damaged';
}

/**
 * The error of the attempt with a password cannot tell this. OpenSSL notices a wrong password only by the padding, which is valid by chance for about
 * one password in 256. It then reports the same error as for a text that is no key at all.
 */
function asksForPassword(key: string): boolean {
  try {
    createPrivateKey(key);
    return false;
  } catch (error) {
    return MISSING_PASSWORD.has(codeOf(error));
  }
}

const refusal = (message: string, cause?: unknown) => new OperationFailed('refused', message, { cause });

/** The text of an error without the numbers and the function name that OpenSSL puts before it. */
export const openSslText = ({ message }: Error): string => message.replace(/^.*SSL routines:[^:]*:([^:]*)[^]*$/, '$1');
