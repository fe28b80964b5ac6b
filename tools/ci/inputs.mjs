// Which files a step uses, so that `--resume` can keep its result after a change to other files.
// Only tests, pages and some tools can be unused. Every other file counts for every step, and a step without `uses` uses all files.
// `npm run check -- gates` fails if the specs or programs of a step import or name a file that its `uses` leave out.

const isSpec = (path) => /\.spec\.(ts|mjs)$/.test(path) && /^(libs|apps|scripts|tools)\//.test(path);
const isInTestFolder = (path) => /^(libs|apps)\/[^/]+\/test\//.test(path);

/** The folder directly below `test`, which for some specs names their project in Jest. */
const testFolderOf = (path) => /^(?:libs|apps)\/[^/]+\/test\/([^/]+)\//.exec(path)?.[1];
const PROJECT_FOLDERS = ['faults', 'failover', 'interop', 'clients', 'services', 'root', 'deploy', 'browser'];
/** The helpers in these folders serve only the steps that name the folder. */
const SEPARATE_FOLDERS = ['services', 'browser'];

export const below =
  (...prefixes) =>
  (path) =>
    prefixes.some((prefix) => path.startsWith(prefix));

/** The specs and helpers in `test/<name>` of any package. */
export const testsIn =
  (...names) =>
  (path) =>
    names.includes(testFolderOf(path));

/** The manual, and the pages in the root. */
export const pages = (path) => path.startsWith('docs/') || /^[^/]+\.md$/.test(path);

/** The test kits, child programs and data that the specs of any project may use. */
export const helpers = (path) => isInTestFolder(path) && !isSpec(path) && !SEPARATE_FOLDERS.includes(testFolderOf(path));

/** The specs of the packages that need only Node. */
export const nodeSpecs = (path) => /^(libs|apps)\/.*\.spec\.ts$/.test(path) && !PROJECT_FOLDERS.includes(testFolderOf(path));

/** Those among them whose names select no later step or gate. */
export const quickSpecs = (path) => nodeSpecs(path) && !/\.(ci|release|long)\.spec\.ts$/.test(path);

const isInSeparateFolder = below('tools/checks/', 'tools/installs/', 'tools/site/', 'tools/capture-golden/', 'bench/', '.github/');
/** The build and the test kits use these files of those folders. */
const isSharedTool = below('tools/checks/formatted.', 'tools/installs/systems/', 'tools/site/package');
const isSeparateTool = (path) => isInSeparateFolder(path) && !isSharedTool(path);

const canBeUnused = (path) => isSpec(path) || isInTestFolder(path) || pages(path) || isSeparateTool(path);

export function isUsedBy({ uses }, path) {
  if (uses === undefined || !canBeUnused(path)) return true;
  return uses.some((matches) => matches(path));
}
