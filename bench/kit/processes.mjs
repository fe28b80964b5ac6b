// Starts processes and reads their processor time and memory from the operating system.
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';

const tailMax = 40;
const ticksPerSecond = 100;

// Ends the servers also when the bench fails.
const running = new Set();
process.on('exit', () => running.forEach((child) => child.kill('SIGKILL')));
// Node emits no `exit` when a signal ends it, and the servers would stay behind.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(128 + constants.signals[signal]));

/** Starts a process and keeps the end of its output. */
export function launch(title, command, args, options = {}) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'], ...options });
  const tail = [];
  const keep = (text) => {
    tail.push(...text.split('\n').filter((line) => line !== ''));
    tail.splice(0, Math.max(0, tail.length - tailMax));
  };
  running.add(child);
  child.on('close', () => running.delete(child));
  child.stdin.on('error', () => undefined);
  child.stderr.setEncoding('utf8').on('data', keep);
  child.stdout.setEncoding('utf8').on('data', keep);
  const exited = new Promise((resolve) => {
    child.on('error', (error) => {
      keep(error.message);
      resolve(null);
    });
    child.on('close', (code) => resolve(code));
  });
  return {
    title,
    child,
    pid: child.pid,
    exited,
    output: () => tail.join('\n'),
    async kill(signal = 'SIGKILL') {
      child.kill(signal);
      await exited;
    },
  };
}

/** Resolves when the process next prints a match. */
export function printed({ child, exited, title, output }, pattern) {
  return new Promise((resolve, reject) => {
    const read = (text) => pattern.test(text) && resolve(void child.stdout.off('data', read));
    child.stdout.on('data', read);
    void exited.then(() => reject(new Error(`${title} has ended:\n${output()}`)));
  });
}

/** The id of a process and those of its children. */
export function withChildren(pid) {
  const isChild = (name) => {
    try {
      return readFileSync(`/proc/${name}/status`, 'utf8').includes(`\nPPid:\t${pid}\n`);
    } catch {
      return false; // The process has ended.
    }
  };
  return [
    pid,
    ...readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name) && isChild(name))
      .map(Number),
  ];
}

/** Seconds of processor time of all threads of the processes. */
export function cpuSeconds(pids) {
  return pids.reduce((sum, pid) => {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return sum + (Number(fields[11]) + Number(fields[12])) / ticksPerSecond;
  }, 0);
}

/** The threads of a process whose names match, as arguments of `cpuSeconds`. */
function threadsNamed(pid, pattern) {
  const matches = (thread) => {
    try {
      return pattern.test(readFileSync(`/proc/${thread}/comm`, 'utf8'));
    } catch {
      return false; // The thread has ended.
    }
  };
  return readdirSync(`/proc/${pid}/task`)
    .map((id) => `${pid}/task/${id}`)
    .filter(matches);
}

/** A flag for each JVM, because the CPU time of a compiler thread can only be read while it lives. */
export const KEEP_COMPILER_THREADS = '-XX:-UseDynamicNumberOfCompilerThreads';

/** The part of `cpuSeconds` that Java's compilers have used. */
const compilerSeconds = (pids) => cpuSeconds(pids.flatMap((pid) => threadsNamed(pid, /CompilerThre/)));

export const cpuSecondsWithoutCompilers = (pids) => cpuSeconds(pids) - compilerSeconds(pids);

const WARM_UP_TURNS_MAX = 12;

/**
 * Repeats a turn until Java's compilers take less than 5 % of the CPU time of the processes. No fixed time would do: on two busy cores Apache's
 * broker gets faster for a minute.
 */
export async function warmUp(pids, turn) {
  let share = 1;
  for (let count = 0; count < WARM_UP_TURNS_MAX && share >= 0.05; count++) {
    const [compiling, all] = [compilerSeconds(pids), cpuSeconds(pids)];
    await turn(count);
    share = (compilerSeconds(pids) - compiling) / (cpuSeconds(pids) - all);
  }
  if (share >= 0.05) console.error(`not warm: Java's compilers still take ${Math.round(share * 100)} % of the CPU time`);
}

/** Resident memory of the processes in MiB, with and without file pages. */
export function residentMib(pids) {
  const mib = { all: 0, anonymous: 0 };
  for (const pid of pids) {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const kib = (name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
    mib.all += kib('VmRSS') / 1024;
    mib.anonymous += kib('RssAnon') / 1024;
  }
  return mib;
}

/** Samples the memory until the returned function is called, which returns the highest values. */
export function watchMemory(pids) {
  const most = { all: 0, anonymous: 0 };
  const sample = () => {
    const now = residentMib(pids);
    most.all = Math.max(most.all, now.all);
    most.anonymous = Math.max(most.anonymous, now.anonymous);
  };
  sample();
  const timer = setInterval(sample, 250);
  return () => {
    clearInterval(timer);
    sample();
    return most;
  };
}
