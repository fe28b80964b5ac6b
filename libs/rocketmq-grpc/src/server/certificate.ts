// Node cannot create a certificate, and the libraries that can share a registry of schemas, which fails when npm installs several copies.
import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';

/** A DER value of less than 64 KiB (X.690, section 8.1). */
function der(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const header = length < 0x80 ? [tag, length] : length < 0x100 ? [tag, 0x81, length] : [tag, 0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from(header), content]);
}

const sequence = (...parts: Buffer[]) => der(0x30, ...parts);
const integer = (...bytes: number[]) => der(0x02, Buffer.from(bytes));
const objectId = (hex: string) => der(0x06, Buffer.from(hex, 'hex'));
const [COMMON_NAME, SUBJECT_ALT_NAME, ECDSA_WITH_SHA256] = ['550403', '551d11', '2a8648ce3d040302'];

/** A certificate for localhost (RFC 5280, section 4.1) and its new key, as PEM. It never expires, because it ends with its process. */
export function selfSignedCertificate(): { cert: string; key: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const host = Buffer.from('localhost');
  const name = sequence(der(0x31, sequence(objectId(COMMON_NAME), der(0x0c, host))));
  const algorithm = sequence(objectId(ECDSA_WITH_SHA256));
  const version3 = der(0xa0, integer(2));
  const positiveSerial = integer(1, ...randomBytes(15));
  // Dates before 2050 must be a UTCTime, and later ones a GeneralizedTime.
  const validity = sequence(der(0x17, Buffer.from('200101000000Z')), der(0x18, Buffer.from('99991231235959Z')));
  const extensions = der(0xa3, sequence(sequence(objectId(SUBJECT_ALT_NAME), der(0x04, sequence(der(0x82, host))))));
  const publicKeyInfo = publicKey.export({ type: 'spki', format: 'der' });
  const signed = sequence(version3, positiveSerial, algorithm, name, validity, name, publicKeyInfo, extensions);
  const certificate = sequence(signed, algorithm, der(0x03, Buffer.of(0), sign('sha256', signed, privateKey)));
  return { cert: new X509Certificate(certificate).toString(), key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
}
