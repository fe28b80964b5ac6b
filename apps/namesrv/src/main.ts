#!/usr/bin/env node
import { launch } from 'rocketmq-core/internal/launch';

await launch(async () => {
  const [{ runMain }, { runNamesrv }] = await Promise.all([import('rocketmq-server/internal/program'), import('./namesrv-app.js')]);
  process.exit(await runMain(runNamesrv));
});
