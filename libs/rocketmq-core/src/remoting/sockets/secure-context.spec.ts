import { dirname } from 'node:path';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { NodeFileSystem } from '../../runtime/index.js';
import { type TestCertificate, TestAuthority } from '../../../testing/certificates.js';
import { secureContextOptions, type TlsMaterial } from './secure-context.js';
import { itWith } from '../../../test/kit/conditions.js';

/** Made with `openssl pkcs8 -topk8 -v1 PBE-SHA1-RC4-128`, which newer installations of OpenSSL cannot do. */
const RC4_KEY = `-----BEGIN ENCRYPTED PRIVATE KEY-----
MIGrMBwGCiqGSIb3DQEMAQEwDgQIrXGa1W/BejcCAggABIGKjHzYZXJxpPP5P4tN
ngSufbUeSmpOJGgKSu87NErR0JdOzN62lqaOMjJUd6KqhPfRFF3jnDq7zTsvV3o+
SIJPftZgi4GaMiJqOwK3N+ocXtwR6JuNLg9x9Sr2T5DNgNQJ7lNcZeqHiSlvGitv
dmq9U3DGKzzscLT1Zmhzcs+L/Rs61Ot9zQS+mj9i
-----END ENCRYPTED PRIVATE KEY-----`;

/** Its password is `secret`. Decrypted with the password `wrong`, it happens to end in valid padding, as about one key in 256 does. */
const WELL_PADDED_KEY = `-----BEGIN ENCRYPTED PRIVATE KEY-----
MIH0MF8GCSqGSIb3DQEFDTBSMDEGCSqGSIb3DQEFDDAkBBAJBZLEFsPxgw7QjEvT
PPAJAgIIADAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQv82+V0NjdDKxVeU6
v3bPGgSBkEpSLJxz/ZVum58odPOcy1jwsL1wdmjc8dTUMsToQ2Wy2GSf4u4Zo1Mn
Ogt/YNWkmlPvAPDKjMmPt5LAtrIsEm1nKi5oo95kQjHmAWsITUCKkkIJWHCYEyHD
Z6EVIMAkkcS3A43XRrbP7hfItXIaELxYrg78v2NEEVLYw/rqtTcn41zpbmAlz+KX
yv0s3SGQMg==
-----END ENCRYPTED PRIVATE KEY-----`;

describe('certificates and keys', () => {
  let authority: TestAuthority;
  let own: TestCertificate;
  beforeAll(() => {
    authority = new TestAuthority();
    own = authority.issue('DNS:x');
  });
  afterAll(() => authority.remove());

  const check = (material: TlsMaterial) => () => secureContextOptions(material, new NodeFileSystem());

  function checkEncrypted(key: string): void {
    expect(check({ ...own, key, passphrase: 'secret' })()).toMatchObject({ minVersion: 'TLSv1.2', passphrase: 'secret' });
    expect(check({ ...own, key, passphrase: 'wrong' })).toThrow(
      `the private key in ${key} could not be decrypted with the configured password`,
    );
    expect(check({ ...own, key })).toThrow(`the private key in ${key} is encrypted, but no password is configured`);
  }

  it('are read from encrypted files', () => checkEncrypted(authority.encrypt(own.key, 'secret')));

  itWith('openssl')('are read in the form that older instructions of Apache make', () =>
    checkEncrypted(authority.encryptWithTripleDes(own.key, 'secret')),
  );

  it('name a wrong password that OpenSSL does not notice while it decrypts', () => {
    expect(check({ ...own, key: WELL_PADDED_KEY, passphrase: 'wrong' })).toThrow('could not be decrypted with the configured password');
  });

  it('do not blame the password for a PKCS#8 key that has lost a line', () => {
    const key = WELL_PADDED_KEY.split('\n').toSpliced(-2, 1).join('\n');
    expect(check({ ...own, key, passphrase: 'secret' })).toThrow('the private key is not a private key in PEM format');
  });

  it('say how to convert a key whose cipher OpenSSL has given up', () => {
    for (const key of [RC4_KEY, `${RC4_KEY}\n${authority.read(own.cert)}`])
      expect(check({ ...own, key, passphrase: 'secret' })).toThrow(
        'convert it with openssl pkcs8 -topk8 -provider legacy -provider default',
      );
  });

  it('name the file that is wrong', () => {
    const other = authority.issue('DNS:y');
    expect(check({ ca: own.key })).toThrow(`the trusted certificate in ${own.key} is not a certificate in PEM format`);
    expect(check({ ...own, key: own.cert })).toThrow(`the private key in ${own.cert} is not a private key in PEM format`);
    expect(check({ ...own, key: other.key })).toThrow(`the private key in ${other.key} does not match the certificate in ${own.cert}`);
    expect(check({ cert: own.cert })).toThrow('a certificate is configured without its private key');
    expect(check({ key: own.key })).toThrow('a private key is configured without its certificate');
    expect(check({ ca: dirname(own.cert) })).toThrow(`failed to read the trusted certificate from ${dirname(own.cert)}`);
    expect(check({ ca: '/nowhere/ca.pem' })).toThrow('the trusted certificate file /nowhere/ca.pem does not exist');
  });

  it('do not show a key that was meant as text', () => {
    const body = authority.read(own.key).split('\n').slice(1, -2);
    for (const key of [body.join('\n'), body.join(''), body.join(' '), body.join('\\n')])
      expect(check({ ...own, key })).toThrow(/^the private key is neither PEM text nor the path/);
  });

  it.each<[string, (pem: string) => string | Buffer]>([
    ['indented', (pem) => pem.replace(/^/gm, '  ')],
    ['with escaped line ends', (pem) => JSON.stringify(pem)],
    ['on one line', (pem) => pem.replaceAll('\n', ' ')],
    ['in UTF-16', (pem) => Buffer.from(`\uFEFF${pem.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['joined without a line end', (pem) => pem.replaceAll('-\n-', '--')],
  ])('are read %s', (_, changed) => {
    const [chain, key] = [authority.read(own.cert) + authority.read(authority.cert), authority.read(own.key)];
    expect(check({ ca: changed(chain), cert: changed(chain), key: changed(key) })()).toMatchObject({ ca: [chain], cert: chain, key });
  });

  it('are read from one file, with a key in the traditional encrypted form', () => {
    const key = createPrivateKey(authority.read(own.key)).export({
      type: 'sec1',
      format: 'pem',
      cipher: 'aes-128-cbc',
      passphrase: 'secret',
    });
    const both = key.toString() + authority.read(own.cert);
    expect(check({ cert: both, key: both, passphrase: 'secret' })()).toMatchObject({ key: both });
  });

  it('are refused at once when only the handshake would fail', () => {
    const pem = authority.read(authority.cert);
    expect(check({ ca: new X509Certificate(pem).raw })).toThrow('Convert DER');
    expect(check({ ca: pem + pem.slice(0, 200) })).toThrow('is not a certificate in PEM format');
    expect(check({ ca: Promise.resolve(pem) as never })).toThrow('the trusted certificate must be a string or a buffer');
    expect(check({ ...own, passphrase: null as never })).toThrow('the password of the private key must be a string');
    expect(check({ ca: '' })).toThrow('the trusted certificate is empty');
    expect(check({ ciphers: 'STRONG' })).toThrow('cipher suites and versions: no cipher match');
  });
});
