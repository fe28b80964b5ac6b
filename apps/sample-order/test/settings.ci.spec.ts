import { parseEnvFile, readSettings } from '../src/settings.js';

describe('settings', () => {
  it('are refused in one message that names each invalid one', () => {
    expect(() => readSettings({ HTTP_PORT: 'http', DATABASE_URL: 'ftp://x' })).toThrow(/HTTP_PORT.*DATABASE_URL/s);
  });

  it('must name the servers in production', () => {
    expect(() => readSettings({ NODE_ENV: 'production', NAMESRV_ADDR: '' })).toThrow('set NAMESRV_ADDR and DATABASE_URL in production');
  });

  it.each(['utf8', 'utf16le'] as const)('are read from a file in %s with a byte order mark', (encoding) => {
    expect(parseEnvFile(Buffer.from('\ufeffHTTP_PORT=1\r\nHTTP_HOST=::\r\n', encoding))).toEqual({ HTTP_PORT: '1', HTTP_HOST: '::' });
  });
});
