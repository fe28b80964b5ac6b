#!/usr/bin/env node
import { launch } from 'rocketmq-core/launch';

await launch(async () => {
  const { runConsole } = await import('./program.js');
  const stopped = new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  const { argv, env, stdout, stderr } = process;
  process.exitCode = await runConsole({ args: argv.slice(2), env, stdout, stderr, stopped });
});
