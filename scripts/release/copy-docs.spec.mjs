import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

describe('copy-docs', () => {
  let root;
  let script;

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'copy-docs-'));
    script = join(root, 'scripts/release/copy-docs.mjs');
    for (const folder of ['docs', 'libs/one']) mkdirSync(join(root, folder), { recursive: true });
    cpSync('scripts/release/copy-docs.mjs', script);
    for (const folder of ['.', 'libs/one']) writeFileSync(join(root, folder, 'README.md'), 'See `docs/a.md`.');
    writeFileSync(join(root, 'libs/one/package.json'), '{"name":"one"}');
    writeFileSync(join(root, 'docs/a.md'), 'See [b](b.md).');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const copyIn = (folder) => spawnSync(process.execPath, [script], { cwd: join(root, folder), encoding: 'utf8' });

  it('puts the pages that a README names into its package', () => {
    expect(copyIn('libs/one').status).toBe(0);
    expect(readFileSync(join(root, 'libs/one/docs/a.md'), 'utf8')).toBe('See b.');
  });

  it('puts the whole manual into a package whose README names its folder, as that of the Nest package does', () => {
    cpSync('libs/nest-rocketmq/README.md', join(root, 'libs/one/README.md'));
    mkdirSync(join(root, 'docs/zh-CN'));
    for (const page of ['README.md', 'zh-CN/README.md', 'b.md']) writeFileSync(join(root, 'docs', page), 'Text');
    expect(copyIn('libs/one').status).toBe(0);
    expect(readFileSync(join(root, 'libs/one/docs/a.md'), 'utf8')).toBe('See [b](b.md).');
  });

  it('adds the generated API pages of the package alone', () => {
    mkdirSync(join(root, 'docs/api/one'), { recursive: true });
    for (const page of ['one.md', 'one/client.md', 'two.md']) writeFileSync(join(root, 'docs/api', page), 'API');
    expect(copyIn('libs/one').status).toBe(0);
    expect(readdirSync(join(root, 'libs/one/docs/api'), { recursive: true }).sort()).toEqual(['one', 'one.md', 'one/client.md']);
  });

  it('leaves the pages of the repository alone', () => {
    const { status, stderr } = copyIn('.');
    expect(existsSync(join(root, 'docs/a.md'))).toBe(true);
    expect(status).toBe(1);
    expect(stderr).toContain('in the folder of a package');
  });
});
