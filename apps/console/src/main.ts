#!/usr/bin/env node
import { launch } from 'rocketmq-core/internal/launch';

await launch(async () => {
  const { runConsole } = await import('./program.js');
  const stopped = new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  const { argv, env, stdout, stderr } = process;
  // The console outlives its log, which counts the lines that it loses.
  for (const stream of [stdout, stderr]) stream.on('error', () => undefined);
  // Lines that wait for a stalled reader would keep the process alive.
  process.exit(await runConsole({ args: argv.slice(2), env, stdout, stderr, stopped }));
});
