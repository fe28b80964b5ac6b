import { X509Certificate } from 'node:crypto';
import { isOperationFailed } from '../../base/index.js';
import { CertificateLoop, materialOf, type TlsSettings, withConfigFile } from '../../remoting/index.js';
import type { Clock, FileSystem, Logger } from '../../runtime/index.js';

/** @returns when the certificate of the server expires, in ms since the epoch; undefined without one, and while its files cannot be used */
export function certificateEndMs(settings: TlsSettings, runtime: { files: FileSystem; clock: Clock; logger: Logger }): number | undefined {
  try {
    const material = materialOf(withConfigFile(settings, runtime.files), 'server');
    if (material.cert === undefined) return undefined;
    // The constructor reads and checks the files, and starts nothing.
    const { cert } = new CertificateLoop({ ...runtime, material }).context;
    return Date.parse(new X509Certificate(String(cert)).validTo);
  } catch (error) {
    if (isOperationFailed(error)) return undefined;
    throw error;
  }
}
