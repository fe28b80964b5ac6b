// Follows docs/start.md block by block, as a reader does. A `ts` block is a new file, a `diff` block adds to a generated one, an `sh` block has commands,
// each line of a `text` block has to appear in the output of the shop or of the test, and a `json` block is the shop's last response. The check differs
// from the page only in how it calls the Nest CLI and gets the package file, and in the ports, the folder of the data, the time limits of tests and the
// address to which Observe reports.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeListenPort } from '../../../libs/rocketmq-core/testing/free-ports.ts';
import { manifest } from '../../../scripts/build/tree.mjs';
import { withAdditions } from './additions.mjs';
import { TUTORIAL_VITEST } from '../../versions/combinations.mjs';
import { run } from './projects.mjs';
import { assertNoWarnings, Terminal, TIMEOUT_MS } from './terminal.mjs';

/** Takes the place of the download by `npx` or `pnpm dlx`, which the settings of a machine may forbid. The skills for coding agents are another download. */
const NEST_NEW = `node "${resolve('node_modules/@nestjs/cli/bin/nest.js')}" new --skip-skills`;
/**
 * `nest new` installs the latest releases of many tools. A new release may require another one that the registry does not serve yet, which says nothing
 * about this project. npm therefore leaves out the releases of the last week.
 */
const RELEASE_AGE_MS = 7 * 24 * 3_600_000;
/** Vitest's default limits of a few seconds are too short for a busy machine. */
const PATIENT = `-- --hookTimeout ${TIMEOUT_MS} --testTimeout ${TIMEOUT_MS}`;

export const blocksOf = (markdown) => [...markdown.matchAll(/^```(\w*)\n([^]*?)^```$/gm)].map(([, language, text]) => ({ language, text }));

/** @param checkout has the page, which may be that of the last release */
const pageOf = (checkout = '.') => readFileSync(join(checkout, 'docs/start.md'), 'utf8');
/** @returns the blocks that create the application, and those of the later steps */
const partsOf = (page) => page.split(/^(?=## 2\. )/m).map(blocksOf);

const linesOf = (text) => text.replaceAll('\\\n', '').trimEnd().split('\n');

/** With pnpm, the page says to type its name in place of `npm` and `npx --no-install`. Unlike npm, pnpm passes flags to a script without `--`. */
export const typedWith = (manager, command) =>
  manager === 'npm' ? command : command.replace(/^(npm|npx --no-install)/, manager).replace(' -- ', ' ');

/** Runs the commands of the first step in a new folder. @returns the folder of the application */
export async function createApplication(folder, tarball, { manager, env, checkout }) {
  mkdirSync(folder);
  let cwd = folder;
  const page = pageOf(checkout);
  const commands = partsOf(page)[0].flatMap(({ text }) => linesOf(text));
  const nestNew = `npm_config_before=${new Date(Date.now() - RELEASE_AGE_MS).toISOString()} ${NEST_NEW}`;
  for (const command of commands) {
    const [, name] = /^(?:cd |npm run package -- \S+ && cd \.\.\/)(\w+)$/.exec(command) ?? [];
    if (name === undefined) {
      const typed = command.replace(/^npx @nestjs\/cli new (.*) npm$/, `${nestNew} $1 ${manager}`).replace(/^npm /, `${manager} `);
      await new Terminal(typed, { cwd, env, timeoutMs: 3 * TIMEOUT_MS }).succeeds();
    } else {
      cwd = join(folder, name);
      copyFileSync(tarball, join(cwd, /nest-rocketmq-full-\S+/.exec(page)[0]));
    }
  }
  const { version } = manifest(join(cwd, 'node_modules/vitest'));
  assert.equal(version.split('.')[0], TUTORIAL_VITEST, 'nest new installs another major version of Vitest than TUTORIAL_VITEST');
  return cwd;
}

class Reader {
  /** In the order of their start. */
  terminals = [];
  #options;
  #manager;

  constructor(application, { manager, env }) {
    this.#options = { cwd: application, env };
    this.#manager = manager;
  }

  async follow(language, text) {
    const lines = linesOf(text);
    // The flag makes the write fail if `nest new` has generated that file.
    if (language === 'ts') return writeFileSync(this.#fileOf(lines[0]), text, { flag: 'wx' });
    if (language === 'diff') return this.#edit(this.#fileOf(lines[0]), lines.slice(1));
    if (language === 'json') return assert.deepEqual(this.response, JSON.parse(text));
    for (const line of lines) await (language === 'sh' ? this.#type(line) : this.terminals.at(-1).shows(line));
  }

  #fileOf(firstLine) {
    const name = /^ ?\/\/ ((?:src|test)\/\S+)$/.exec(firstLine)?.[1];
    assert.ok(name, `a block of code does not name its file: ${firstLine}`);
    return join(this.#options.cwd, name);
  }

  #edit(file, diff) {
    writeFileSync(file, withAdditions(readFileSync(file, 'utf8'), diff));
  }

  async #type(command) {
    const { env, cwd } = this.#options;
    if (command === 'npx --no-install rocketmq dev') {
      const ports = ['namesrv', 'broker', 'console', 'management'].map((name) => `--${name}Port 0`).join(' ');
      this.addresses = JSON.parse(await this.#open(`${command} ${ports} --temporary --json`).shows('"namesrvAddr"'));
    } else if (command === 'npm start') {
      this.port = await freeListenPort();
      this.shop = this.#open(command, { PORT: String(this.port), NAMESRV_ADDR: this.addresses.namesrvAddr });
    } else if (command.startsWith('curl http://127.0.0.1:3000/')) {
      const answer = await run('sh', ['-c', command.replace(':3000', `:${this.port}`)], { cwd, env });
      this.response = JSON.parse(answer);
      assert.ok(!command.includes(' -d ') || this.response.messageId, `${command} got the answer ${answer}`);
    } else {
      assert.match(command, /^npm (run )?test\b/, `the check does not know the command ${command}`);
      await this.#open(`${command} ${PATIENT}`).succeeds();
    }
  }

  #open(command, variables = {}) {
    const { env, cwd } = this.#options;
    // The servers have to outlast the build of the shop and its rehearsal.
    const options = { cwd, env: { ...env, ...variables }, timeoutMs: 3 * TIMEOUT_MS };
    this.terminals.push(new Terminal(typedWith(this.#manager, command), options));
    return this.terminals.at(-1);
  }
}

/** Writes the code of the tutorial into the result of `createApplication`, and runs none of its commands. */
export async function writeShop(application, tools) {
  const reader = new Reader(application, tools);
  for (const { language, text } of blocksOf(pageOf(tools.checkout)))
    if (['ts', 'diff'].includes(language)) await reader.follow(language, text);
}

/** Asks for what the page of the console at the tutorial's link shows: the last order, and no other. */
async function findDeadLetter({ addresses, response }, page) {
  const [, query] = /<http:\/\/127\.0\.0\.1:8082\/#\/(dead-letters\?[^>]+)>/.exec(page);
  const list = async () => (await (await fetch(new URL(`api/${query}`, addresses.console))).json()).messages;
  // The shop logs a dead letter before the broker has it. The time limit of the terminal ends the wait.
  let messages = await list();
  while (messages.length === 0) messages = await sleep(100).then(list);
  assert.deepEqual(
    messages.map(({ messageId }) => messageId),
    [response.messageId],
  );
  const [{ reason }] = messages;
  assert.ok(page.includes(`\`${reason}\``), `the tutorial does not name the reason of the dead letter: ${reason}`);
}

/** The page ends by telling the reader to remove the decorator, and promises that the rehearsal notices. */
async function rehearseWithoutDecorator(application, { manager, env }) {
  const file = join(application, 'src/shipping.listener.ts');
  const code = readFileSync(file, 'utf8');
  writeFileSync(file, code.replace(/@Idempotent\(.*/, ''));
  const test = new Terminal(typedWith(manager, 'npm test shipping'), { cwd: application, env });
  assert.equal(await test.exitCode, 1, 'the rehearsal does not fail without @Idempotent');
  await test.shows('ShippingListener.ship: the message orders');
  writeFileSync(file, code);
}

/**
 * Follows the other steps.
 * @param application the result of `createApplication`
 * @param collector receives the reports of the application's Observe
 * @returns a line for the log
 */
export async function runTutorial(application, tools, collector) {
  const reader = new Reader(application, tools);
  const page = pageOf(tools.checkout);
  const [, blocks] = partsOf(page);
  try {
    for (const { language, text } of blocks) await reader.follow(language, text);
    // The last command is the rehearsal.
    const { output } = reader.terminals.at(-1);
    assert.doesNotMatch(output, /The rehearsal left out/);
    assertNoWarnings(output);
    await reader.follow('sh', 'npm test app.controller');
    await findDeadLetter(reader, page);
    // Only an application that still passes Observe's instrument to Nest reports the methods that a request has called.
    await collector.receives('OrdersController', reader.shop);
    // The page shows the warnings about the failures that the reader provokes.
    const shown = blocks.flatMap(({ language, text }) => (language === 'text' ? text.split('\n').filter(Boolean) : []));
    assertNoWarnings(reader.shop.output, shown);
    // The result does not depend on the package manager, so one run is enough.
    if (tools.manager === 'npm') await rehearseWithoutDecorator(application, tools);
    return `the tutorial works with ${tools.manager}: a send, a retry, a dead letter in the console, its rehearsal, the generated tests and Observe`;
  } finally {
    for (const terminal of reader.terminals.toReversed()) await terminal.stop();
  }
}
