// V8 allocates a literal in the old generation once it has found most of its objects alive, and the memory of a consumer then doubles. A place that
// this test names must become a class, or be wrapped in `young`. bench/listeners/slow-calls.mjs measures the memory itself.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import ts from 'typescript';
import { Cluster } from '../../kit/cluster.js';
import { compileNest } from '../../kit/compiled-nest.js';
import type { Scenario } from './waiting-child.js';

const CALLS = 256;
const FOLDERS = ['core/src/client', 'core/src/protocol/message', 'core/src/runtime', 'nest/src'];
/** No call of these scenarios enters them, so they need not be parsed. */
const UNUSED_FOLDERS = /^(admin|dead-letters|producer|sql|mongodb|outbox|stand-in|sending|supervision|embedded)\b/;
/** The child defines `noteLiteral` after its imports, because the tables that modules build while they load belong to no call. */
const PROLOGUE = 'function $noted(place, literal) { return globalThis.noteLiteral?.(place, literal) ?? literal; }\n';

/** Makes a compiled module pass each of its object and array literals to `noteLiteral`. */
async function instrument(path: string): Promise<void> {
  const text = await readFile(path, 'utf8');
  let [output, position] = ['', 0];
  const insert = (at: number, added: string) => ([output, position] = [output + text.slice(position, at) + added, at]);
  const visit = (node: ts.Node): void => {
    // The left side of a destructuring assignment only looks like a literal.
    if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.EqualsToken) return visit(node.right);
    if (!ts.isObjectLiteralExpression(node) && !ts.isArrayLiteralExpression(node)) return ts.forEachChild(node, visit);
    const place = `${basename(path)}: ${node.parent.getText().replaceAll(/\s+/g, ' ').slice(0, 100)}`;
    // A literal that begins with a spread is a copy already.
    const isCopy = /^.\s*\.\.\./.test(node.getText());
    if (!isCopy) insert(node.getStart(), ` $noted(${JSON.stringify(place)}, `);
    ts.forEachChild(node, visit);
    if (!isCopy) insert(node.end, ')');
  };
  visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
  await writeFile(path, PROLOGUE + output + text.slice(position));
}

describe('a consumer whose calls all wait', () => {
  let folder: string;
  let program: string | undefined;
  let cluster: Cluster;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'literals-'));
    [cluster, [program]] = await Promise.all([Cluster.start(), compileNest(folder, ['test/receiving/memory/waiting-child'])]);
    for (const root of FOLDERS.map((name) => join(folder, name)))
      for (const name of await readdir(root, { recursive: true }))
        if (name.endsWith('.js') && !UNUSED_FOLDERS.test(name)) await instrument(join(root, name));
    await cluster.createTopic('orders', 1);
    const producer = (await cluster.beside.start()).producer({ group: 'orders' });
    await producer.start();
    const orderOf = (_: unknown, id: number) => ({
      topic: 'orders',
      body: Buffer.from('{}'),
      keys: `order-${id}`,
      properties: { __SHARDINGKEY: `order-${id}` },
    });
    await producer.sendBatch(Array.from({ length: 2 * CALLS }, orderOf));
  });
  afterAll(async () => {
    await cluster.stop();
    await rm(folder, { recursive: true, force: true });
  });

  const optionsOf = (group: string) => ({ topic: 'orders', group, concurrency: CALLS, consumeFrom: 'first' as const });

  it.each<[string, Scenario]>([
    [
      'per-message load balancing, a time limit, interceptors and idempotency',
      { options: { ...optionsOf('single'), loadBalancing: 'message', handlerTimeoutMs: 600_000 }, isIntercepted: true, isIdempotent: true },
    ],
    [
      'order by key and idempotent batches',
      { options: { ...optionsOf('batches'), orderBy: 'key', batch: { size: 2 } }, isOrderly: true, isIdempotent: true },
    ],
  ])('keeps no literal of the libraries for each call, with %s', async (_, scenario) => {
    const child = fork(program ?? '', [cluster.namesrvAddr, JSON.stringify(scenario)], { execArgv: ['--expose-gc'], timeout: 170_000 });
    const exited = once(child, 'exit');
    const [places] = (await Promise.race([once(child, 'message'), exited])) as unknown[];
    child.kill('SIGKILL');
    await exited;
    // The listener's own literal shows that the search works.
    expect(places).toEqual(['the listener']);
  });
});
