// The Nest CLI compiles one project, but neither the libraries that it imports nor its pages. A compiler plugin is the CLI's only hook, so loading this one
// builds whatever is outdated. nest-cli.json has no `deleteOutDir`, which would remove the pages again.
const { spawnSync } = require('node:child_process');
const { existsSync } = require('node:fs');

const node = (args) => spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;

const hadDeclarations = existsSync('apps/console/dist/index.d.ts');
if (node(['scripts/prepare.mjs', 'build']) !== 0) process.exit(1);
// The CLI may have resolved the imports before it loaded its plugins, and then has found nothing.
if (!hadDeclarations) process.exit(node(process.argv.slice(1)));

exports.before = () => () => (sourceFile) => sourceFile;
