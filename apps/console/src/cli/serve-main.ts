import { startConsole } from '../server/index.js';

/** The servers are optional peers, because the console and the other commands work without them. */
function explainMissingServers(error: NodeJS.ErrnoException): never {
  const missing = error.code === 'ERR_MODULE_NOT_FOUND' ? /package '(rocketmq-(?:broker|server))'/.exec(error.message)?.[1] : undefined;
  if (missing === undefined) throw error;
  const remedy = 'Install rocketmq-broker and rocketmq-server alongside rocketmq-console, using the same version';
  process.stderr.write(`rocketmq serve: the ${missing} package is not installed. ${remedy}\n`);
  process.exit(1);
}

// rocketmq-broker has no `exports`, which would break the paths without a file extension that programs resolve in it.
const { runMain, runServe } = await import('rocketmq-broker/dist/serve/index.js').catch(explainMissingServers);
process.exit(await runMain((door) => runServe(door, startConsole)));
