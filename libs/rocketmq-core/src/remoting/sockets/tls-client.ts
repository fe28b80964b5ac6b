import { isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect, createSecureContext, type PeerCertificate, type TLSSocket } from 'node:tls';
import type { FileSystem } from '../../runtime/index.js';
import { openSslText, secureContextOptions, type TlsMaterial } from './secure-context.js';

/** How to connect by TLS. The names are those of Node's `tls.connect`. Certificates and keys are PEM text, its bytes, or the path of a PEM file. */
export interface TlsClientOptions extends TlsMaterial {
  /** The name that the certificate of every server must have. Default: the address at which the server is reached. */
  readonly servername?: string | undefined;
  /** Whether a server without a valid certificate is refused; default true. */
  readonly rejectUnauthorized?: boolean | undefined;
  /** Replaces the comparison of the name. `() => undefined` accepts every name, as Java clients do. */
  readonly checkServerIdentity?: ((host: string, certificate: PeerCertificate) => Error | undefined) | undefined;
}

/** What the user of a connection calls two of its options, for the advice in errors. */
type TlsOptionNames = Readonly<Record<'ca' | 'servername', string>>;

const clientNames: TlsOptionNames = { ca: 'tls.ca (--tlsCa)', servername: 'tls.servername (--tlsServerName)' };

/** Starts TLS on connections that this process has opened. */
export class TlsClient {
  /** @throws OperationFailed with reason `refused` or `io` when a certificate or key cannot be used */
  constructor(
    private readonly options: TlsClientOptions,
    private readonly files: FileSystem,
    private readonly names = clientNames,
  ) {
    secureContextOptions(options, files);
  }

  /**
   * Reads the files for each connection, so that renewed certificates need no restart.
   * @param host the name or IP address that `socket` is connected to
   * @throws Error with one sentence that says why there is no connection
   */
  async secure(socket: Socket, host: string): Promise<TLSSocket> {
    const { servername = host, rejectUnauthorized = true } = this.options;
    const secureContext = createSecureContext(secureContextOptions(this.options, this.files));
    const secure = connect({
      socket,
      host: servername || host,
      // RFC 6066 allows no address here. Node then compares the certificate with `host`.
      servername: isIP(servername) > 0 ? '' : servername,
      secureContext,
      rejectUnauthorized,
      checkServerIdentity: this.options.checkServerIdentity ?? checkServerIdentity,
    });
    return new Promise((resolve, reject) => {
      secure.on('error', (error: HandshakeError) => reject(new Error(handshakeProblem(error, this.names), { cause: error })));
      secure.once('secureConnect', () => resolve(secure));
    });
  }
}

/** Codes of OpenSSL for a certificate without a chain to a trusted one. */
const untrusted: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'CERT_SIGNATURE_FAILURE',
]);

interface HandshakeError extends NodeJS.ErrnoException {
  /** Only with ERR_TLS_CERT_ALTNAME_INVALID. */
  readonly host?: string;
  readonly cert?: PeerCertificate;
}

/** @returns the end of "the certificate of the server ..."; undefined for an error that has another cause */
function certificateProblem({ code = '', host = '', cert }: HandshakeError, names: TlsOptionNames): string | undefined {
  if (untrusted.has(code)) return `is not signed by a trusted certificate authority: set ${names.ca} to the CA certificate`;
  if (code === 'CERT_HAS_EXPIRED') return 'has expired';
  if (code === 'CERT_NOT_YET_VALID') return 'is not valid yet';
  return code === 'ERR_TLS_CERT_ALTNAME_INVALID' && cert !== undefined ? wrongName(host, cert, names) : undefined;
}

function wrongName(host: string, cert: PeerCertificate, names: TlsOptionNames): string {
  if (cert.subjectaltname !== undefined)
    return `is for ${cert.subjectaltname}, not for ${host}: set ${names.servername} to one of the names in the certificate`;
  // The common name counts only if it can be a host name. A certificate without a subject has no such field.
  const commonName = String((cert.subject as Partial<PeerCertificate['subject']> | undefined)?.CN ?? '');
  if (commonName !== '' && checkServerIdentity(commonName, cert) === undefined)
    return `is for CN=${commonName}, not for ${host}: set ${names.servername} to ${commonName}`;
  return `contains no valid host name: give the server a certificate with subjectAltName=${isIP(host) > 0 ? 'IP' : 'DNS'}:${host}`;
}

function handshakeProblem(error: HandshakeError, names: TlsOptionNames): string {
  const { code = '' } = error;
  const problem = certificateProblem(error, names);
  if (problem !== undefined) return `the server certificate ${problem}`;
  const text = openSslText(error);
  if (code.includes('_ALERT_')) return `the server refused the TLS handshake: ${text}`;
  if (code === 'ECONNRESET' || code.startsWith('ERR_SSL_'))
    return `the server did not respond with TLS (${text}). It may accept only plain connections, or it may have rejected the client certificate`;
  return text;
}
