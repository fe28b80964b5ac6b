// The specs that need only Node, but take too long for `npm test`. CI runs them in the step `extended`.
// Each feature keeps a spec in `npm test`. After you add a spec here, `node scripts/mutations/main.mjs` shows whether that is still true.
const specsByFolder = {
  'apps/broker/test': ['management-https', 'released-*'],
  'apps/console/test': ['cli/daily', 'released-*', 'server/routes', 'server/story', 'server/unblock'],
  'apps/sample-order/test': ['*'],
  'libs/nest-rocketmq/test': [
    'bullmq-guide',
    'contract/testing-module',
    'contract/transports',
    'load-balancing',
    'long-advance',
    'permissions',
    'poison',
    'recipes',
    'reused-ids',
    'schematics-cli',
    'shutdown/sigterm',
  ],
  'libs/nest-rocketmq/testing': ['failover', 'rehearse'],
  'libs/rocketmq-core/src': [
    'broker/delay/timer-loop',
    'namesrv/shared-state',
    'protocol/answer-printer',
    'protocol/commands/send-header',
    'protocol/header-scan',
    'remoting/sockets/tls-server',
    'store/reading/quick-check',
    'store/timer/timer-files',
  ],
  'libs/rocketmq-core/test': [
    'access/damaged-frames',
    'broker/pop',
    'crash/delay-crash',
    'crash-process/*',
    'damage/timer-damage',
    'hostile/hostile-requests',
    'inspection/inspection',
    'released-*',
    'round-trip',
    'simulation/sick-set',
  ],
  'libs/rocketmq-core/test/classic-sets': ['pop-state', 'promotion', 'queue-ends', 'roles'],
  'libs/rocketmq-core/test/client': [
    'broker-changes',
    'crash-search',
    'dead-letters',
    'group-rate-limit',
    'interrupted-calls',
    'message-sharing',
    'outage-pause',
    'pace',
    'receive-problems',
    'redelivery',
    'stale-offsets',
  ],
  'libs/rocketmq-core/test/deployments': ['deployments', 'failing-key', 'other-members'],
  scripts: ['*/*'],
};

/** Regular expressions for their paths. */
export const extended = Object.entries(specsByFolder).flatMap(([folder, names]) =>
  names.map((name) => `/${folder}/${name.replaceAll('*', '[\\w-]+')}\\.spec\\.(ts|mjs)$`),
);
