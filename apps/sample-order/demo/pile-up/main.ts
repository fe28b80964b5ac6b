import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { runPileUp } from './command.js';

Logger.overrideLogger(['warn', 'error']);

// An interrupted run still deletes its topics.
const interruption = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interruption.abort());

runPileUp(process.argv.slice(2), console.log, interruption.signal).catch((error: Error) => {
  console.error(interruption.signal.aborted ? 'interrupted' : error.message);
  process.exitCode = 1;
});
