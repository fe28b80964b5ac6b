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

  it('are refused if a value is not UTF-8, but not for such a comment', () => {
    expect(parseEnvFile(Buffer.from('# Größe\nHTTP_PORT=1', 'latin1'))).toEqual({ HTTP_PORT: '1' });
    expect(() => parseEnvFile(Buffer.from('HTTP_PORT=1\nDATABASE_URL=Größe', 'latin1'))).toThrow('line 2 of the .env file');
  });
});
