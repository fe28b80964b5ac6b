import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apacheClassPath } from '../../../rocketmq-core/test/kit/java-artifacts.js';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { Program, quickJvm, startDev } from '../kit/programs.js';
import { RawClient } from '../kit/raw-client.js';

describe('docs/reference/grpc.md with rocketmq dev', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/reference/grpc.md'), 'utf8');
  const home = temporaryFolder('manual');
  let dev: Awaited<ReturnType<typeof startDev>>;

  beforeAll(async () => {
    dev = await startDev(home.folder);
  });
  afterAll(async () => {
    await dev.program.kill();
    home.remove();
  });

  it('sends and receives a first message in Java', async () => {
    const file = join(home.folder, 'First.java');
    writeFileSync(file, dev.example(page, 'java'));
    const program = new Program('java', [...quickJvm(home.folder), '-cp', apacheClassPath('client-java', '5.2.2'), file]);
    expect([await program.exited, program.lines]).toEqual([0, expect.arrayContaining(['{"id":"java"}'])]);
  });

  it('sends and receives a first message in Node', async () => {
    const program = new Program(process.execPath, ['--input-type=module', '--eval', dev.example(page, 'js')], { HOME: home.folder });
    expect([await program.exited, program.lines]).toEqual([0, expect.arrayContaining(['{"id":"node"}'])]);
  });

  it('has commands that work', async () => {
    const commands = [...page.matchAll(/`rocketmq (update[^`]+)`/g)].map(([, words = '']) => words.split(' '));
    expect(commands).toHaveLength(4);
    for (const words of commands)
      expect(await new Program(process.execPath, ['apps/console/dist/cli/main.js', ...words, '-n', dev.namesrvAddr]).exited).toBe(0);
  });

  it('logs the right address for a client at the name server', async () => {
    await new RawClient(dev.namesrvAddr).closed;
    await dev.program.until(() => dev.program.lines.some((line) => line.includes('is using gRPC') && line.includes(dev.grpcEndpoint)));
  });
});
