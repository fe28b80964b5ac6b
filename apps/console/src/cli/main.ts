#!/usr/bin/env node
import module from 'node:module';
import { launch } from 'rocketmq-core/internal/launch';

const interrupt = new AbortController();
const signals = ['SIGINT', 'SIGTERM'] as const;

function releaseSignals(): void {
  for (const signal of signals) process.off(signal, onSignal);
}

/** Without listeners, a second signal ends the process at once. */
function onSignal(signal: NodeJS.Signals): void {
  releaseSignals();
  interrupt.abort(signal);
}

/** Node's default folder is not used, because other users could put code there. */
function keepCompiledCode(): void {
  const { HOME: home } = process.env;
  if (home) module.enableCompileCache(`${home}/.cache/rocketmq`);
}

async function runCommand(): Promise<void> {
  keepCompiledCode();
  const { runCli } = await import('./run-cli.js');
  for (const signal of signals) process.on(signal, onSignal);
  const { stdout, stderr, env } = process;
  // Writes report their errors to their callers. Without a listener, a closed pipe would also be an uncaught exception.
  for (const stream of [stdout, stderr]) stream.on('error', () => undefined);
  process.exitCode = await runCli(process.argv.slice(2), { stdin: process.stdin, stdout, stderr, env, signal: interrupt.signal });
  releaseSignals();
  // A shell leaves its loop or script only when the command died of the signal. Process 1 of a container cannot, and exits.
  if (interrupt.signal.aborted) {
    process.kill(process.pid, interrupt.signal.reason as NodeJS.Signals);
    process.exit();
  }
}

// These two have parsers of their own, which alone know their options.
if (process.argv[2] === 'help' && ['serve', 'console'].includes(process.argv[3] ?? ''))
  process.argv.splice(2, 2, process.argv[3] as string, '--help');

if (process.argv[2] === 'console') {
  process.argv.splice(2, 1);
  await import('../main.js');
} else if (process.argv[2] === 'serve') {
  process.argv.splice(2, 1);
  await launch(() => import('./serve-main.js'));
} else {
  await launch(process.argv[2] === 'dev' ? () => import('./dev-main.js') : runCommand);
}
