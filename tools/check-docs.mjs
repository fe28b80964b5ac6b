// Checks the documents against the tree: the paths and log lines that they quote exist, every byte layout has its page, every relative link leads to an
// existing page and heading, the index names every page, and both languages of the README correspond. Prints each violation; exit code 1 when there is one.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

const violations = [];
const skipped = new Set(['node_modules', 'dist', '.git', '.cache', 'data', 'coverage', 'golden']);
const filesUnder = (folder) =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (skipped.has(entry.name)) return [];
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesUnder(path) : [path];
  });
const text = (path) => (existsSync(path) ? readFileSync(path, 'utf8') : '');

const files = filesUnder('.').map((path) => relative('.', path));
const sources = files.filter((path) => /^(libs|apps)\/[^/]+\/src\/.*\.ts$/.test(path) && !path.endsWith('.spec.ts'));

// These pages name a file from the root of the repository, or from the source folder of the core.
const roots = ['.', 'libs/rocketmq-core/src'];
const folders = new Set(['libs', 'apps', 'docs', 'tools', 'scripts', 'bench', ...readdirSync(roots[1])]);
for (const page of ['ARCHITECTURE.md', ...filesUnder('docs/internals')]) {
  for (const [, path, folder] of text(page).matchAll(/`(([\w-]+)\/[\w./-]+)`/g)) {
    const isPath = folders.has(folder) || path.endsWith('.ts');
    if (isPath && !roots.some((root) => existsSync(join(root, path)))) violations.push(`${page} names ${path}, which does not exist`);
  }
}

const formats = existsSync('docs/formats') ? readdirSync('docs/formats').map((name) => text(join('docs/formats', name))) : [];
for (const path of sources.filter((path) => /(-layout|\/record|\/frame)\.ts$/.test(path))) {
  if (!formats.some((page) => page.includes(path.split('/').slice(-2).join('/')))) violations.push(`no page of docs/formats names ${path}`);
}

const sourceText = sources.map(text).join('\n');
for (const [firstCell] of text('docs/troubleshooting.md').matchAll(/^\| `[^|]+/gm)) {
  for (const [, line] of firstCell.matchAll(/`([^`]+)`/g)) {
    if (!sourceText.includes(line)) violations.push(`docs/troubleshooting.md quotes the log line "${line}", which no source has`);
  }
}

/** Where links to a heading lead, as GitHub makes them. */
const anchorsOf = (page) =>
  [...page.matchAll(/^#+ (.*)$/gm)].map(([, heading]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );

const relativeLinksOf = (path) => [...text(path).matchAll(/\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)]*))?\)/g)];

// The generated pages of docs/api link to anchors inside tables.
const pages = files.filter((path) => path.endsWith('.md') && !path.startsWith(join('docs', 'api')));
for (const path of pages) {
  for (const [, target, anchor] of relativeLinksOf(path)) {
    const page = target === '' ? path : join(dirname(path), target);
    if (!existsSync(page)) violations.push(`${path} links to ${target}, which does not exist`);
    else if (anchor !== undefined && page.endsWith('.md') && !anchorsOf(text(page)).includes(anchor)) {
      violations.push(`${path} links to ${target}#${anchor}, which is no heading there`);
    }
  }
}

const index = join('docs', 'README.md');
const indexed = new Set([index, ...relativeLinksOf(index).map(([, target]) => join('docs', target))]);
for (const path of pages.filter((path) => path.startsWith(`docs${sep}`) && !indexed.has(path)))
  violations.push(`${index} does not name ${path}`);

/** The parts of a README that a translation leaves as they are. Their order counts, except within a sentence. */
function untranslatedParts(path) {
  const fenced = /^```[^]*?^```$/gm;
  const prose = text(path).replaceAll(fenced, '');
  const withoutComments = (block) => block.replaceAll(/ +(?:#|\/\/) .*$/gm, '');
  return {
    'code blocks': text(path).match(fenced)?.map(withoutComments),
    'headings and list items': prose.match(/^(?:#+|-) /gm),
    // Each language links to the other one.
    links: prose.match(/(?<=\]\()(?!README)[^)]+|(?<=<)https?:[^>]+/g),
    'names in backticks': prose.match(/`[^`]+`/g)?.sort(),
    numbers: prose.match(/\d+(?:\.\d+)*/g)?.sort(),
  };
}

const [english, chinese] = ['README.md', 'README.zh-CN.md'].map(untranslatedParts);
for (const kind of Object.keys(english)) {
  const [parts, others] = [english[kind] ?? [], chinese[kind] ?? []];
  const at = (parts.length > others.length ? parts : others).findIndex((_, place) => parts[place] !== others[place]);
  if (at >= 0)
    violations.push(`the ${kind} of README.md and README.zh-CN.md differ: ${parts[at] ?? 'nothing'} against ${others[at] ?? 'nothing'}`);
}

for (const violation of violations) console.error(violation);
if (violations.length > 0) process.exitCode = 1;
else console.log('docs agree with the tree');
