import { isOperationFailed } from 'rocketmq-core/internal/base';
import { startConsole } from '../server/index.js';
import { explainMissingServers } from './missing-servers.js';

const { runMain, runServe } = await import('rocketmq-server/internal/serve').catch(explainMissingServers).catch((error: unknown) => {
  if (!isOperationFailed(error)) throw error;
  process.stderr.write(`rocketmq serve: ${error.message}\n`);
  process.exit(1);
});
process.exit(await runMain((door) => runServe(door, startConsole, new URL('../../package.json', import.meta.url))));
