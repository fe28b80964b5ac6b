import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const printed = async (...args: string[]) =>
  (await promisify(execFile)(process.execPath, ['apps/console/dist/cli/main.js', ...args])).stdout;

describe('rocketmq help', () => {
  it.each(['serve', 'console'])('lists the options of %s, as its --help does', async (name) => {
    const help = await printed('help', name);
    expect(help).toContain('--namesrvAddr');
    expect(help).toBe(await printed(name, '--help'));
  });
});
