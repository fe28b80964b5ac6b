// Java trusts every certificate of a trust file. OpenSSL by default trusts only chains that end at a self-signed one.
import { X509Certificate } from 'node:crypto';
import { pemBlocks } from './pem.js';

/** OpenSSL's X509_CERT_AUX in DER: trusted for serverAuth and clientAuth, as `openssl x509 -addtrust` appends it. */
const TRUST = Buffer.from('3016' + '3014' + '06082b06010505070301' + '06082b06010505070302', 'hex');

/**
 * Marks an authority below a root as trusted by itself. `allowPartialTrustChain` does the same for clients, but `tls.Server` does not pass
 * that option on.
 */
export function asTrustAnchor(block: string): string {
  if (!block.startsWith('-----BEGIN CERTIFICATE-----')) return block;
  const { ca, subject, issuer, raw } = new X509Certificate(block);
  if (!ca || subject === issuer) return block;
  const content = Buffer.concat([raw, TRUST]).toString('base64');
  // OpenSSL keeps the first of two equal certificates. The plain one stays for `isPinned`.
  return pemBlocks(Buffer.from(`-----BEGIN TRUSTED CERTIFICATE-----${content}-----END TRUSTED CERTIFICATE-----${block}`)).join('');
}

/** Whether the certificate itself is among the trusted ones, and is valid at this time. @param trusted PEM text */
export function isPinned(certificate: X509Certificate, trusted: string, nowMs: number): boolean {
  if (nowMs < Date.parse(certificate.validFrom) || nowMs > Date.parse(certificate.validTo)) return false;
  return trusted.includes(certificate.toString());
}
