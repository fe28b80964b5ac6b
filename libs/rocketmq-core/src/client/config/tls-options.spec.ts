import { MemoryFileSystem } from '../../../testing/index.js';
import { resolveTls } from './tls-options.js';

describe('the option tls', () => {
  it.each<[object, string]>([
    [{ crl: 'revoked.pem' }, 'tls.crl is not one of the options ca, cert'],
    [{ serverName: 'mq' }, 'tls.serverName is not one of the options'],
    [{ rejectUnauthorized: 'false' }, 'tls.rejectUnauthorized must be true or false'],
  ])('refuses %j, which would be without effect', (tls, message) => {
    expect(() => resolveTls(tls, new MemoryFileSystem())).toThrow(message);
  });
});
