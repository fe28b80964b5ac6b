import { parseEnvFile, readSettings } from '../src/settings.js';

describe('settings', () => {
  it('are refused in one message that names each invalid one', () => {
    expect(() => readSettings({ HTTP_PORT: 'http', DATABASE_URL: 'ftp://x' })).toThrow(/HTTP_PORT.*DATABASE_URL/s);
  });

  it('must name the servers in production', () => {
    expect(() => readSettings({ NODE_ENV: 'production', NAMESRV_ADDR: '' })).toThrow('set NAMESRV_ADDR and DATABASE_URL in production');
  });

  const text = '\ufeffHTTP_PORT=1\r\nHTTP_HOST=::\r\n';
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-16LE', Buffer.from(text, 'utf16le')],
    ['UTF-16BE', Buffer.from(text, 'utf16le').swap16()],
  ])('are read from a file in %s with a byte order mark', (_, content) => {
    expect(parseEnvFile(content)).toEqual({ HTTP_PORT: '1', HTTP_HOST: '::' });
  });
});
