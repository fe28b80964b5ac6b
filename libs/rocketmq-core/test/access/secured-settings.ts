import type { TestAuthority } from '../../testing/certificates.js';

export const inner = { accessKey: 'inner', secretKey: 'secret-of-inner' };

/** For servers that demand a login and TLS, also from each other. */
export function securedSettings(authority: TestAuthority) {
  const { cert, key } = authority.issue('IP:127.0.0.1');
  return {
    authenticationEnabled: true,
    authorizationEnabled: true,
    innerClientAuthenticationCredentials: JSON.stringify(inner),
    'tls.server.mode': 'enforcing',
    'tls.server.certPath': cert,
    'tls.server.keyPath': key,
    'tls.server.trustCertPath': authority.cert,
    'tls.client.certPath': cert,
    'tls.client.keyPath': key,
    'tls.client.trustCertPath': authority.cert,
  } as const;
}
