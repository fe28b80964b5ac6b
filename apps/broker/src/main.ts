#!/usr/bin/env node
import { launch } from 'rocketmq-core/internal/launch';

await launch(async () => {
  const [{ runMain }, { runBroker }] = await Promise.all([import('rocketmq-server/internal/program'), import('./broker-app.js')]);
  process.exit(await runMain(runBroker));
});
