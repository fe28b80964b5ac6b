#!/usr/bin/env node
import { launch } from 'rocketmq-core/launch';

await launch(async () => {
  const [{ runMain }, { runNamesrv }] = await Promise.all([import('rocketmq-server/program'), import('./namesrv-app.js')]);
  process.exit(await runMain(runNamesrv));
});
