import { readDemoSettings } from '../demo/demo-settings.js';

describe('the settings of the demonstration', () => {
  it('have defaults', () => {
    expect(readDemoSettings({})).toEqual({
      HTTP_PORT: 3000,
      HTTP_HOST: '127.0.0.1',
      NAMESRV_PORT: 9876,
      BROKER_PORT: 10911,
      DATA_DIR: './data',
      PAYMENT_TIMEOUT_S: 1800,
    });
  });

  it('take an empty variable for none, as docker compose passes it on', () => {
    expect(readDemoSettings({ NAMESRV_ADDR: '', HTTP_PORT: '', DATABASE_URL: '' })).toEqual(readDemoSettings({}));
  });

  it('are refused in one message that names each of them', () => {
    expect(() => readDemoSettings({ HTTP_PORT: 'http', DATABASE_URL: 'mysql://x', REDIS_URL: 'x:6379' })).toThrow(
      /HTTP_PORT.*DATABASE_URL.*REDIS_URL/s,
    );
  });
});
