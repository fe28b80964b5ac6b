import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildGo } from '../../../../tools/peers/published-clients.mjs';
import { temporaryFolder } from '../../../rocketmq-core/testing/temporary-folder.js';
import { Program, startDev } from '../kit/programs.js';
import { python, warmUp } from './driver.js';

describe('docs/recipes/other-languages.md with rocketmq dev', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/recipes/other-languages.md'), 'utf8');
  const home = temporaryFolder('languages');
  let dev: Awaited<ReturnType<typeof startDev>>;

  beforeAll(async () => {
    dev = await startDev(home.folder);
    await warmUp(dev.grpcEndpoint);
  });
  afterAll(async () => {
    await dev.program.kill();
    home.remove();
  });

  it.each([
    ['go', 'first.go', (file: string) => [buildGo(file, join(home.folder, 'first'))]],
    ['python', 'first.py', python],
  ])('sends and receives a first message in %s', async (language, name, commandOf) => {
    const file = join(home.folder, name);
    writeFileSync(file, dev.example(page, language));
    const [command = '', ...args] = commandOf(file);
    const program = new Program(command, args, { HOME: home.folder });
    expect([await program.exited, program.lines]).toEqual([0, expect.arrayContaining([`{"id":"${language}"}`])]);
  });
});
