import { createPrivateKey, X509Certificate } from 'node:crypto';
import { selfSignedCertificate } from '../src/server/certificate.js';

describe('the certificate that the gateway makes', () => {
  it('is signed with its own key, names localhost, and does not expire', () => {
    const { cert, key } = selfSignedCertificate();
    const parsed = new X509Certificate(cert);
    expect([parsed.verify(parsed.publicKey), parsed.checkPrivateKey(createPrivateKey(key))]).toEqual([true, true]);
    expect(parsed).toMatchObject({ subject: 'CN=localhost', issuer: 'CN=localhost', subjectAltName: 'DNS:localhost' });
    expect([parsed.validFrom, parsed.validTo]).toEqual(['Jan  1 00:00:00 2020 GMT', 'Dec 31 23:59:59 9999 GMT']);
  });

  it('has a new serial number each time, which is positive, as Go requires', () => {
    const serials = Array.from({ length: 20 }, () => new X509Certificate(selfSignedCertificate().cert).serialNumber);
    expect(new Set(serials).size).toBe(20);
    for (const serial of serials) expect(serial).toMatch(/^[0-7][\dA-F]{31}$/);
  });
});
