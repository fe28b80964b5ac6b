// The steps of continuous integration and of the long set.

// The inputs of a step are the files that it reads, as pathspecs of git. An exclusion applies only within its own list.
/** Every step depends on these. */
export const tooling = [
  ':(glob)*.json',
  'jest.config.mjs',
  '.npmrc',
  'scripts/build',
  'scripts/ci*',
  'scripts/jest',
  'scripts/prepare.mjs',
  ':!*.spec.mjs',
];
const sourcesOf = (...folders) => [...folders, ':!*.md', ':!*.spec.ts', ':!*/test/*'];
const core = sourcesOf('libs/rocketmq-core');
const libraries = sourcesOf('libs');
const servers = [core, sourcesOf('libs/rocketmq-grpc', 'libs/rocketmq-server', 'apps/broker', 'apps/namesrv', 'conf')];
const programs = sourcesOf('libs', 'apps', 'conf');
/** The specs in the named folders below `test`, and everything that a spec of these packages may import or read. */
const testsOf = (packages, ...folders) => [
  ...packages.flatMap((name) => folders.map((folder) => `${name}/test/${folder}/*`)),
  [...packages.map((name) => `${name}/test/*`), 'tools', 'released', ':!tools/site', ':!*.spec.ts', ':!*.md'],
];
const coreTests = (...folders) => [core, ...testsOf(['libs/rocketmq-core'], ...folders)];
const programTests = (...folders) => [programs, ...testsOf(['*'], ...folders)];
const databaseTests = [
  libraries,
  'apps/sample-order',
  sourcesOf('apps/console/src'),
  'README.md',
  'docs/nest',
  'docs/reference/nest',
  'docs/operations/recovery.md',
  ...testsOf(['libs/*', 'apps/console'], 'services'),
];

const inputs = {
  start: [programs, 'README.md', 'scripts', 'tools/browser.mjs'],
  everything: ['.'],
  specs: ['libs', 'apps', 'tools', 'released', 'scripts', 'conf', 'docs', 'README.md'],
  planted: coreTests('simulation', 'listeners', 'crash', 'deployments'),
  disks: [...coreTests('store'), 'libs/rocketmq-core/src'],
  faults: [
    ...servers,
    sourcesOf('apps/console/src'),
    ...testsOf(['*-core', '*-grpc', 'apps/*'], 'faults', 'failover'),
    'scripts/checks/failover-times.mjs',
  ],
  cluster: [...servers, 'scripts/*cluster.mjs'],
  systems: [programs, 'scripts/*systems*', 'scripts/start.mjs'],
  deploy: [...programTests('deploy'), 'chart', 'docker', 'Dockerfile', 'docs/operations/helm-and-compose.md', 'docs/alerts.md'],
  site: [
    '*.md',
    'docs',
    'tools/site',
    ':(glob)tools/*.mjs',
    libraries,
    sourcesOf('apps/console/src'),
    'bench/results.svg',
    'scripts/checks/public-names.mjs',
    'libs/rocketmq-core/test/kit',
  ],
  interop: [...programTests('interop'), 'docs/reference/grpc.md', 'docs/operations/recovery.md'],
  clients: [...programTests('clients'), 'docs/recipes/other-languages.md'],
  packages: [programs, '*/test/contract/*', '*.md', 'LICENSE', 'NOTICE', 'chart', 'scripts', ':(glob)tools/*.mjs'],
  sample: [programs, 'apps/sample-order', 'scripts', ':(glob)tools/*.mjs'],
  outage: [...servers, 'tools/apache', ['bench', ':!*.md', ':!*.svg']],
};

const npm = (script) => `npm run --silent ${script}`;
const jest = (args) => npm(`jest -- ${args}`);
const built = (command) => `${npm('build')} && ${command}`;
const atSize = (size, command) => `TEST_LONG= TEST_SIZE=${size} ${command}`;
/** At the lowest priority a test can wait minutes for a processor. */
const PATIENT = '--testTimeout=3600000';
const storeOn = (system) => atSize('quick', `ROCKETMQ_TEST_DISK=${system} ${npm(`jest:store -- --runInBand ${PATIENT}`)}`);

/**
 * In the order in which they start. Steps with `isBackground` need only processor time and have no deadline inside, so they run
 * at the lowest priority and use what the others leave while they wait. A step with `isAlone` waits for their end.
 */
export const ciSteps = {
  start: { command: 'node scripts/checks/start.mjs', inputs: inputs.start },
  fetch: { command: 'node tools/apache/fetch.mjs && node tools/published-clients.mjs', inputs: ['tools'], isBackground: true },
  build: { command: npm('build'), inputs: [programs] },
  test: { command: atSize('quick', 'npm test'), inputs: inputs.everything },
  extended: { command: atSize('quick', jest('--selectProjects extended')), inputs: inputs.everything },
  check: { command: npm('check'), inputs: inputs.everything, isBackground: true },
  workflows: { command: 'actionlint', inputs: ['.github'] },
  planted: { command: npm(`test:planted -- ${PATIENT}`), inputs: inputs.planted, isBackground: true },
  simulated: {
    command: jest(`--selectProjects searches --runInBand ${PATIENT}`),
    inputs: coreTests('simulation', 'listeners', 'crash', 'damage'),
    isBackground: true,
  },
  disks: { command: storeOn('windows'), inputs: inputs.disks, isBackground: true },
  faults: { command: `${npm('test:faults')} && node scripts/checks/failover-times.mjs`, inputs: inputs.faults },
  cluster: { command: built('node scripts/checks/cluster.mjs failover'), inputs: inputs.cluster },
  systems: { command: built('node scripts/checks/systems.mjs windows node24'), inputs: inputs.systems },
  services: { command: npm('test:services'), inputs: databaseTests },
  root: { command: npm('test:root'), inputs: coreTests('root') },
  // Not a part of `root`: its mount namespaces would keep the disks of those tests mounted through their power cuts.
  deploy: { command: built(npm('test:deploy')), inputs: inputs.deploy },
  browser: { command: built(npm('test:browser')), inputs: programTests('browser') },
  site: { command: npm('test:site'), inputs: inputs.site },
  interop: { command: npm('test:interop'), inputs: inputs.interop },
  clients: { command: npm('test:clients'), inputs: inputs.clients },
  packages: { command: built('node scripts/checks/packages.mjs'), inputs: inputs.packages },
  sample: { command: 'node scripts/checks/sample.mjs', inputs: inputs.sample },
  outage: { command: built('node bench/failover.mjs --only ours --runs 1 --slow-runs 0 --margin 2'), inputs: inputs.outage, isAlone: true },
};

/** Its broker renews 200,000 messages twice a minute. That takes more of a processor than the other faults leave. */
const BAD_CLIENTS = 'grpc/test/faults/bad-clients';

const searchIn = (...folders) => ({
  command: jest(`--selectProjects searches --testPathPatterns ${folders.map((folder) => `/test/${folder}/`).join(' ')}`),
  inputs: coreTests(...folders),
});

function stepsOnNode(major) {
  const step = (size, command, read) => ({
    command: atSize(size, `node scripts/ci/with-node.mjs ${major} ${command}`),
    inputs: [...read, 'scripts/ci/with-node.mjs', 'scripts/checks/systems'],
  });
  return {
    [`node${major}`]: step('quick', 'npm test', inputs.specs),
    [`node${major}-services`]: step('ci', npm('test:services'), databaseTests),
  };
}

/** These run one after the other. A step with the command of CI is larger here, because `TEST_LONG` is set. */
export const longSteps = {
  mutations: { command: 'node scripts/mutations/main.mjs', inputs: inputs.specs },
  ...stepsOnNode(24),
  ...stepsOnNode(26),
  specs: { command: jest('--selectProjects unit suites extended'), inputs: inputs.specs },
  simulation: searchIn('simulation'),
  listeners: searchIn('listeners'),
  store: searchIn('crash', 'damage'),
  planted: { command: npm('test:planted'), inputs: inputs.planted },
  disks: { command: storeOn('macos'), inputs: inputs.disks },
  faults: {
    command: `${npm(`test:faults -- --testPathIgnorePatterns ${BAD_CLIENTS}`)} && node scripts/checks/failover-times.mjs --long`,
    inputs: inputs.faults,
  },
  gateway: { command: jest(BAD_CLIENTS), inputs: [...servers, ...testsOf(['*-core', '*-grpc'], 'faults')] },
  interop: ciSteps.interop,
  clients: ciSteps.clients,
  // The same scenes with Apache's default times instead of short ones.
  scenarios: {
    command: `TEST_DEFAULTS=1 ${jest('--selectProjects interop --runInBand scenarios')}`,
    inputs: coreTests('interop/scenarios'),
  },
  packages: ciSteps.packages,
  sample: { command: 'node scripts/checks/sample.mjs postgres', inputs: inputs.sample },
  cluster: { command: built('node scripts/checks/cluster.mjs'), inputs: inputs.cluster },
  systems: { command: built('node scripts/checks/systems.mjs windows-start alpine'), inputs: inputs.systems },
  services: ciSteps.services,
  // MikroORM 7 does not run on Node 20.
  orms: {
    command: atSize(
      'ci',
      `TEST_LIBRARIES=orms node scripts/ci/with-node.mjs 24 ${npm('test:services -- --testPathPatterns "/(atomicity|database|failover|rehearsal)/(postgres|mariadb)" /services/orms/')}`,
    ),
    inputs: [...databaseTests, 'scripts/ci/with-node.mjs'],
  },
  'old-libraries': {
    command: atSize(
      'ci',
      `TEST_LIBRARIES=oldest ${npm('test:services -- --testPathPatterns "/(atomicity|database)/(postgres|mariadb)" /services/idempotent-batches')}`,
    ),
    inputs: databaseTests,
  },
  root: ciSteps.root,
  deploy: ciSteps.deploy,
  browser: ciSteps.browser,
  site: ciSteps.site,
  outage: { command: built('node bench/failover.mjs --only ours --runs 20 --slow-runs 1'), inputs: inputs.outage },
  // `npm run build` does not use the Nest CLI, whose project file must work too.
  nest: { command: 'node scripts/checks/nest-cli.mjs', inputs: [programs, 'scripts/checks/nest-cli.mjs', 'scripts/checks/packages'] },
};
