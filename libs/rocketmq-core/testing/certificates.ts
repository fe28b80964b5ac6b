import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { execFileSync } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync, randomBytes, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.js';

/** Paths of PEM files. */
export interface TestCertificate {
  readonly cert: string;
  readonly key: string;
}

interface Party {
  readonly name: x509.Name;
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

const COMMON_NAME = '2.5.4.3';
const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const VALID = { notBefore: new Date('2021-01-01'), notAfter: new Date('2121-01-01') };
const EXPIRED = { notBefore: new Date('2020-01-01'), notAfter: new Date('2020-01-02') };
const PKCS8 = { type: 'pkcs8', format: 'pem' } as const;

function newParty(commonName: string): Party {
  const attribute = new x509.AttributeTypeAndValue({ type: COMMON_NAME, value: new x509.AttributeValue({ utf8String: commonName }) });
  return { name: new x509.Name([new x509.RelativeDistinguishedName([attribute])]), ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };
}

const extension = (extnID: string, value: object) =>
  new x509.Extension({ extnID, extnValue: new OctetString(AsnConvert.serialize(value)) });
const constraints = (cA: boolean) => extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA }));

function alternativeNames(names: string): x509.Extension {
  const nameOf = (name: string) => new x509.GeneralName({ [name.startsWith('IP:') ? 'iPAddress' : 'dNSName']: name.replace(/^\w+:/, '') });
  return extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names.split(',').map(nameOf)));
}

/** @returns the certificate as PEM */
function certify(subject: Party, issuer: Party, purpose: x509.Extension, period = VALID): string {
  const algorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: Uint8Array.of(1, ...randomBytes(8)).buffer,
    signature: algorithm,
    issuer: issuer.name,
    validity: new x509.Validity(period),
    subject: subject.name,
    subjectPublicKeyInfo: AsnConvert.parse(subject.publicKey.export({ type: 'spki', format: 'der' }), x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions([purpose]),
  });
  const signatureValue = Uint8Array.from(sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), issuer.privateKey)).buffer;
  const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm: algorithm, signatureValue });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}

/** A certificate that is its own authority, and its key, as PEM. @param names for example `IP:127.0.0.1` or `DNS:localhost` */
export function selfSigned(names: string): { cert: string; key: string } {
  const party = newParty('mq');
  return { cert: certify(party, party, alternativeNames(names)), key: party.privateKey.export(PKCS8) };
}

/** An authority that signs certificates for tests, in its own folder. */
export class TestAuthority {
  private readonly home = temporaryFolder('certificates');
  private readonly party: Party;
  private written = 0;
  /** Path of its certificate. */
  readonly cert = this.at('ca.pem');

  /** @param root the authority that signs this one. Default: it signs itself */
  constructor(root?: TestAuthority) {
    // Verifiers find the issuer by its name, so each authority has another one.
    this.party = newParty(`Test authority ${randomBytes(4).toString('hex')}`);
    writeFileSync(this.cert, certify(this.party, (root ?? this).party, constraints(true)));
  }

  /** @param names the subject alternative names, for example `IP:127.0.0.1`; empty for none */
  issue(names: string, { expired = false, commonName = `test-${this.written + 1}` } = {}): TestCertificate {
    const subject = newParty(commonName);
    const cert = certify(subject, this.party, names === '' ? constraints(false) : alternativeNames(names), expired ? EXPIRED : VALID);
    return { cert: this.write('pem', cert), key: this.write('key', subject.privateKey.export(PKCS8)) };
  }

  /** Encrypts a key as PKCS#8. @returns the path of the new file */
  encrypt(key: string, passphrase: string): string {
    return this.write('key', createPrivateKey(this.read(key)).export({ ...PKCS8, cipher: 'aes-256-cbc', passphrase }));
  }

  /** As `encrypt`, with a scheme that Node reads but cannot write. Needs the program openssl. */
  encryptWithTripleDes(key: string, password: string): string {
    return this.write(
      'key',
      execFileSync('openssl', ['pkcs8', '-topk8', '-v1', 'PBE-SHA1-3DES', '-in', key, '-passout', `pass:${password}`]),
    );
  }

  /** The text of a PEM file. */
  read(path: string): string {
    return readFileSync(path, 'utf8');
  }

  /** Replaces the file `name` of this folder, as an administrator renews a certificate. @returns its path */
  put(name: string, path: string): string {
    copyFileSync(path, this.at(name));
    return this.at(name);
  }

  remove(): void {
    this.home.remove();
  }

  private at(name: string): string {
    return join(this.home.folder, name);
  }

  private write(ending: string, content: string | Buffer): string {
    this.written += 1;
    const path = this.at(`${this.written}.${ending}`);
    writeFileSync(path, content);
    return path;
  }
}
