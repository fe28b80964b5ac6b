// Finds commands that could download someone else's package. Our packages are not in the npm registry, where anyone can take their names, and the
// name of a command need not be that of its package: `rocketmq` and `nest` both belong to unrelated projects there.

/** The packages that a command may download and run. */
const DOWNLOADED = new Set(['@nestjs/cli']);
const RUNNER = /\b(?:p?npx|bunx|npm (?:exec|x)|(?:pnpm|yarn) dlx)((?: +-[\w=@/-]+)*) +([\w@][\w@/.-]*)/g;
const INSTALLER = /\b(?:npm|pnpm|yarn|bun) (?:global )?(?:add|install|i)((?: +[\w"'@./<=^~-]+)+)/g;
const OWN_NAME = /^["']?(?:nest-)?rocketmq(?:-[a-z]+)*(?:@.*|["'.]*)$/;
/** Tells a command from a sentence that mentions its runner, such as "stops when npx has ended". */
const COMMAND_START = /(?:^|[`'"$:;&|(]|\bRUN|\b[Rr]un) *$/;

function downloadsIn(line) {
  const run = [...line.matchAll(RUNNER)].filter(({ 0: command, 1: flags, 2: name, index }) => {
    if (DOWNLOADED.has(name) || (command.startsWith('npx') && flags.trim() === '--no-install')) return false;
    return OWN_NAME.test(name) || COMMAND_START.test(line.slice(0, index));
  });
  const installed = [...line.matchAll(INSTALLER)].filter(([, names]) => names.split(' ').some((name) => OWN_NAME.test(name)));
  return [...run, ...installed].map(([command]) => command);
}

export const commandViolations = (path, text) =>
  text
    .split('\n')
    .flatMap(downloadsIn)
    .map((command) => `${path} has "${command}", which can download an unrelated package. Use "npx --no-install", or install a file`);
