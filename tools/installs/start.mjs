// Checks the first commands of the README on a fresh clone: `npm start` installs, builds and runs the service, the first `curl` gets its answer,
// and a browser finds the order in the console.
// Further starts answer within seconds. SIGTERM to npm and Ctrl-C end all processes. A start whose port is taken ends with its cause, the remedy and an
// exit code other than 0. Without settings the service uses the documented ports, which must be free on this machine.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { commitCopy } from '../ci/work-tree.mjs';
import { assertNoWarnings } from './packages/terminal.mjs';

const scratch = mkdtempSync(join(tmpdir(), 'check-start-'));
// A checkout in which nothing is installed is a fresh clone, and the later steps of CI use its install and build.
const clone = existsSync('node_modules') ? commitCopy(join(scratch, 'clone')) : '.';
const ports = { HTTP_PORT: '23000', NAMESRV_PORT: '29876', BROKER_PORT: '20911', GRPC_PORT: '28081' };
const defaultPorts = [3000, 9876, 10911, 10909];
/**
 * Seconds until a start counts as hanging. Generous, because a busy machine may need a minute for three seconds of work. The real times are printed.
 */
const patience = { onFreshClone: 900, again: 120 };
const curl = /^curl -s .*$/m.exec(readFileSync('README.md', 'utf8'))?.[0];
if (curl === undefined) throw new Error('README.md has no curl line');

// A separate process group, as in a terminal, so that remaining processes can be found and ended.
function npmStart(settings) {
  const env = { ...process.env, DATA_DIR: join(scratch, 'data'), ...settings };
  const child = spawn('npm', ['start'], { cwd: clone, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const run = { child, output: '' };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (run.output += text));
  run.printed = async (pattern) => {
    const signal = AbortSignal.timeout(patience.onFreshClone * 1000);
    while (!pattern.test(run.output)) await once(child.stderr, 'data', { signal });
  };
  return run;
}

async function start(patienceSeconds, settings = ports) {
  const began = performance.now();
  const run = npmStart(settings);
  const order = settings.HTTP_PORT === undefined ? curl : curl.replace(':3000', `:${settings.HTTP_PORT}`);
  const { child } = run;
  for (;;) {
    if (child.exitCode !== null) throw new Error(`npm start ended with ${child.exitCode}:\n${run.output}`);
    if (performance.now() - began > patienceSeconds * 1000) throw new Error(`no answer after ${patienceSeconds} s:\n${run.output}`);
    try {
      const answer = JSON.parse(execFileSync('sh', ['-c', order], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }));
      if (answer.status !== 'PLACED') throw new Error(`unexpected answer ${JSON.stringify(answer)}`);
      // The output may arrive after the HTTP answer.
      for (let waits = 0; waits < 100 && !run.output.includes(order); waits += 1) await sleep(100);
      if (!run.output.includes(order)) throw new Error(`npm start does not print the curl line of the README:\n${run.output}`);
      return Object.assign(run, { answer, bound: await bound(defaultPorts), seconds: (performance.now() - began) / 1000 });
    } catch (error) {
      if (error.status === undefined) throw error;
      await sleep(100);
    }
  }
}

/** Follows the printed addresses as a new user does: from the order on the page of the service to its message in the console. */
async function findOrderInConsole({ output, answer }) {
  const printed = (name) => {
    const address = new RegExp(`^${name} +(http\\S+)$`, 'm').exec(output)?.[1];
    if (address === undefined) throw new Error(`npm start does not print the address of the ${name}:\n${output}`);
    return address;
  };
  // Only now, so that the first start had nothing but its own install.
  execFileSync(process.execPath, ['scripts/prepare.mjs', 'install'], { stdio: 'inherit' });
  const { launchBrowser } = await import('../peers/browser.mjs');
  const browser = await launchBrowser();
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(patience.again * 1000);
    await page.goto(printed('page'));
    await page.getByRole('link', { name: 'Story in the console' }).click();
    await page.waitForURL(({ href }) => href.startsWith(printed('console')));
    // The body, because the console also shows the key that it searches for.
    await page.getByText(`"orderId":"${answer.id}","customer":"ada"`).first().waitFor();
  } finally {
    await browser.close();
  }
}

async function checkFirstStart(run) {
  const notice = await (await fetch(`http://127.0.0.1:${ports.HTTP_PORT}/console/`)).text();
  if (!notice.includes('still being built')) throw new Error(`the console does not say that it is still being built:\n${notice}`);
  await run.printed(/^building the page of the console took|failed: /m);
  const steps = run.output.match(/^.* took \d+ s$/gm) ?? [];
  if (steps.length !== 4 || run.output.includes('Mapped {')) throw new Error(`npm start prints other than its four steps:\n${run.output}`);
  console.log(steps.join('\n'));
  const tools = ['jest', 'oxlint', 'typescript'].filter((name) => existsSync(join(clone, 'node_modules', name)));
  if (tools.length > 0) throw new Error(`npm start has installed ${tools.join(', ')}`);
  await findOrderInConsole(run);
  assertNoWarnings(run.output);
}

function endGroup({ child }, what) {
  // A process that is left in the group would still be there.
  try {
    process.kill(-child.pid, 0);
  } catch {
    return;
  }
  process.kill(-child.pid, 'SIGKILL');
  throw new Error(`${what} left a process behind`);
}

// npm forwards SIGTERM; a terminal sends SIGINT to the whole process group.
async function stop(run, signal) {
  const closed = once(run.child, 'close');
  process.kill(signal === 'SIGINT' ? -run.child.pid : run.child.pid, signal);
  await closed;
  endGroup(run, signal);
}

function isBound(port) {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(true)).on('error', () => resolve(false));
    socket.on('connect', () => socket.destroy());
  });
}

async function bound(wanted) {
  const found = await Promise.all(wanted.map(isBound));
  return wanted.filter((_, at) => found[at]);
}

async function startWithDefaults(patienceSeconds) {
  const taken = await bound(defaultPorts);
  if (taken.length > 0) throw new Error(`something else listens on ${taken.join(', ')}`);
  const run = await start(patienceSeconds, {});
  const missing = defaultPorts.filter((port) => !run.bound.includes(port));
  await stop(run, 'SIGTERM');
  if (missing.length > 0) throw new Error(`without settings nothing listens on ${missing.join(', ')}`);
  return run;
}

async function failToStart(patienceSeconds, setting) {
  const taken = createServer().listen(Number(ports[setting]), '127.0.0.1');
  await once(taken, 'listening');
  const run = npmStart(ports);
  const [code] = await Promise.race([once(run.child, 'close'), sleep(patienceSeconds * 1000, ['late'], { ref: false })]);
  taken.close();
  endGroup(run, 'a start whose port is taken');
  const said = run.output.match(/EADDRINUSE/g)?.length ?? 0;
  if (code === 0 || said !== 1 || !run.output.includes(setting) || /^ +at /m.test(run.output))
    throw new Error(`a start whose port is taken ended with ${code} and said ${said} times why:\n${run.output}`);
}

try {
  // These files are what Ctrl-C leaves when it interrupts the unpacking of the first database.
  mkdirSync(join(scratch, 'data/orders'), { recursive: true });
  for (const file of ['orders.unpacking', 'orders/PG_VERSION']) writeFileSync(join(scratch, 'data', file), '');
  const first = await start(patience.onFreshClone);
  await checkFirstStart(first).finally(() => stop(first, 'SIGTERM'));
  for (const setting of ['HTTP_PORT', 'NAMESRV_PORT']) await failToStart(patience.again, setting);
  const second = await start(patience.again);
  await stop(second, 'SIGINT');
  await startWithDefaults(patience.again);
  if (second.answer.id !== first.answer.id) throw new Error('the order of the first start is gone');
  const seconds = [first, second].map((run) => run.seconds.toFixed(1));
  console.log(`npm start answered after ${seconds[0]} s on a fresh clone and after ${seconds[1]} s again`);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
