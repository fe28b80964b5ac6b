import type { ProcessDoor } from 'rocketmq-core/internal/service';
import { runDevProgram } from './dev-program.js';

const { argv, env, stdout, stderr } = process;
// A reader that has left, or a closed terminal, must not end the process before its data is closed or removed.
for (const stream of [stdout, stderr]) stream.on('error', () => undefined);
const signals: ProcessDoor['signals'] = {
  on(signal, listener) {
    process.on(signal, listener);
    // Closing the terminal is an ordinary end, too.
    if (signal === 'SIGTERM') process.on('SIGHUP', listener);
  },
  // npx repeats a Ctrl-C, and without a listener the second signal would kill a process that is just removing its data.
  off: () => undefined,
};
process.exit(await runDevProgram({ argv: argv.slice(3), env, stdout, stderr, signals }));
