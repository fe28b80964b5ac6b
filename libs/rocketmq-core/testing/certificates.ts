import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.js';

/** Paths of PEM files. */
export interface TestCertificate {
  readonly cert: string;
  readonly key: string;
}

const EC_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];

/** An authority that signs certificates for tests, in its own folder. Needs the program openssl. */
export class TestAuthority {
  private readonly home = temporaryFolder('certificates');
  private issued = 0;
  /** Path of its certificate. */
  readonly cert = this.at('ca.pem');

  /** @param root the authority that signs this one. Default: it signs itself */
  constructor(root?: TestAuthority) {
    const subject = ['-subj', `/CN=Test ${root === undefined ? '' : 'issuing '}authority`];
    const signer = root === undefined ? [] : ['-CA', root.cert, '-CAkey', root.at('ca.key')];
    this.openssl('req', '-x509', ...EC_KEY, '-keyout', this.at('ca.key'), ...subject, ...signer, '-days', '2', '-out', this.cert);
  }

  /** @param names the subject alternative names, for example `IP:127.0.0.1`; empty for none */
  issue(names: string, { expired = false, commonName = `test-${this.issued + 1}` } = {}): TestCertificate {
    this.issued += 1;
    const path = (extension: string) => this.at(`${this.issued}.${extension}`);
    writeFileSync(path('ext'), names === '' ? 'basicConstraints=CA:FALSE\n' : `subjectAltName=${names}\n`);
    this.openssl('req', '-new', ...EC_KEY, '-keyout', path('key'), '-subj', `/CN=${commonName}`, '-out', path('csr'));
    const signer = expired
      ? this.signerOfThePast()
      : ['x509', '-req', '-CA', this.cert, '-CAkey', this.at('ca.key'), '-CAcreateserial', '-days', '2'];
    this.openssl(...signer, '-in', path('csr'), '-extfile', path('ext'), '-out', path('pem'));
    return { cert: path('pem'), key: path('key') };
  }

  /** Encrypts a key as PKCS#8. @returns the path of the new file */
  encrypt(key: string, password: string, ...cipher: readonly string[]): string {
    this.issued += 1;
    const path = this.at(`${this.issued}.encrypted.key`);
    this.openssl('pkcs8', '-topk8', ...cipher, '-in', key, '-passout', `pass:${password}`, '-out', path);
    return path;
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

  /** Only the command `ca` takes dates in all versions of openssl: 3.6 refuses `x509 -days -1`, and 3.0 has no `x509 -not_after`. */
  private signerOfThePast(): string[] {
    const config = ['[ca]', 'default_ca=own', '[own]', 'database=index', 'serial=serial', 'policy=names', '[names]', 'commonName=supplied'];
    writeFileSync(this.at('ca.conf'), config.join('\n'));
    writeFileSync(this.at('index'), '');
    const dates = ['-startdate', '200101000000Z', '-enddate', '200102000000Z'];
    const keys = ['-cert', this.cert, '-keyfile', this.at('ca.key'), '-md', 'sha256'];
    return ['ca', '-batch', '-notext', '-config', 'ca.conf', '-outdir', '.', '-create_serial', ...keys, ...dates];
  }

  private at(name: string): string {
    return join(this.home.folder, name);
  }

  private openssl(...args: readonly string[]): void {
    execFileSync('openssl', args, { cwd: this.home.folder, stdio: ['ignore', 'ignore', 'pipe'] });
  }
}
