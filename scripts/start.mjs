// Runs the sample shop, and builds the console's page once the shop is listening. The page needs more than half of all installed files, and the
// first order needs none of them.
import { fork } from 'node:child_process';
import { announceBuild, announceFailure } from './build/page.mjs';

announceBuild();
await import('../apps/sample-order/dist/demo/main.js');

// Ctrl-C does not reach a process in another group. The build notices that this process is gone, and cleans up before it ends.
const options = { execArgv: [], detached: process.platform !== 'win32', stdio: ['ignore', 2, 2, 'ipc'] };
const build = fork('scripts/prepare.mjs', ['page'], options).on('exit', (code) => {
  if (code !== 0) announceFailure();
});
build.unref();
build.channel.unref();
