// Settings of the servers as they print them themselves: the defaults, and sets of other values that they accept. Each file can be given to a server.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { consumerDefaults, moduleDefaults, producerDefaults } from './client-defaults.mjs';
import { documentedDefaults } from './documented-defaults.mjs';
import { load, loadEntry, runProgram } from './programs.mjs';

/** Command lines that end by themselves, for their exit codes. */
const COMMAND_LINES = [['--version'], ['--help'], ['-p'], ['--noSuchFlag=1'], ['--listenPort=none'], ['-c', '/no/such/file'], ['surplus']];
const NUMBERS = [0, 1, 2, 7, 10, 50, 100, 1000, 4096, 20_000, 60_000, 1_048_576, 2 ** 31 - 1];

/**
 * These settings are valid only with a name server and without replication, so they have a set of their own.
 * The address has no port, because a colon is printed with an escape that a flag does not take.
 */
const PROCESS_FLAGS = ['--brokerProcesses=32', '--grpcProcess=true', '--brokerAddDelay=-1', '--namesrvAddr=localhost'];

const loadCore = (clone, path) => load(clone, `libs/rocketmq-core/dist/src/${path}.js`);

/** Values that a setting accepts beside its default: the words and limits that its description names, and common ones. */
function othersOf({ accepts, fallback, parse, print }) {
  if (parse('any-text') !== undefined) return [];
  const candidates = ['true', 'false', ...(accepts.match(/-?\w+/g) ?? []), ...NUMBERS.map(String)];
  const values = candidates.filter((text) => parse(text) !== undefined && print(parse(text)) !== print(fallback));
  return typeof fallback === 'number' ? [values[0], values.at(-1)].filter((text) => text !== undefined) : [...new Set(values)];
}

function variantsOf(table) {
  const others = Object.entries(table).map(([key, row]) => [key, othersOf(row)]);
  const count = Math.max(...others.map(([, values]) => values.length));
  return Array.from({ length: count }, (_, at) =>
    others.flatMap(([key, values]) => (values.length === 0 ? [] : [`${key}=${values[at % values.length]}\n`])).join(''),
  );
}

/** @returns the text of each file to keep, by its name */
export async function settingsOf(clone) {
  const [{ managementSettings }, { brokerSettings }, { namesrvSettings }] = await Promise.all(
    ['service', 'broker', 'namesrv'].map((path) => loadCore(clone, `${path}/index`)),
  );
  const files = new Map();
  const folder = mkdtempSync(join(tmpdir(), 'settings-'));
  for (const [name, table] of Object.entries({ broker: brokerSettings, namesrv: namesrvSettings })) {
    files.set(`${name}.defaults.properties`, (await runProgram(clone, name, ['-p'])).text);
    for (const [at, text] of variantsOf({ ...table, ...managementSettings(0) }).entries()) {
      const path = join(folder, 'server.conf');
      writeFileSync(path, text);
      const { code, text: printed } = await runProgram(clone, name, ['-p', '-c', path]);
      if (code !== 0) throw new Error(`${name} does not take ${text}`);
      files.set(`${name}.others-${at + 1}.properties`, printed);
    }
    const flags = (await runProgram(clone, name, ['--help-all'])).text.match(/(?<=^ +|, )--?[\w.]+/gm);
    const codes = [];
    for (const argv of COMMAND_LINES) codes.push([argv.join(' '), (await runProgram(clone, name, argv)).code]);
    files.set(`${name}.command-line.json`, JSON.stringify({ flags, exitCodes: Object.fromEntries(codes) }));
  }
  rmSync(folder, { recursive: true });
  const processes = await runProgram(clone, 'broker', ['-p', ...PROCESS_FLAGS]);
  if (processes.code !== 0) throw new Error(`broker does not take ${PROCESS_FLAGS.join(' ')}`);
  // The other lines are defaults, and the broker warns about some of them when a file spells them out.
  const given = processes.text.split('\n').filter((line) => PROCESS_FLAGS.some((flag) => flag.startsWith(`--${line.split('=')[0]}=`)));
  files.set('broker.others-processes.properties', `${given.join('\n')}\n`);
  files.set('consumers.json', JSON.stringify(consumerDefaults(await loadCore(clone, 'client/index'))));
  const options = (name) => loadCore(clone, `client/config/${name}-options`);
  files.set('producers.json', JSON.stringify(producerDefaults(await options('client'), await options('producer'))));
  const nest = { ...(await loadEntry(clone, 'nest-rocketmq')), ...(await loadEntry(clone, 'nest-rocketmq/testing')) };
  const { NestFactory } = await load(clone, 'node_modules/@nestjs/core/index.js');
  files.set('module.json', JSON.stringify(await moduleDefaults({ ...nest, NestFactory })));
  files.set('documented.json', JSON.stringify(documentedDefaults(clone)));
  return files;
}
