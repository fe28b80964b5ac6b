// Runs Apache's Java client against the installed `rocketmq dev`.
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { run, whileRunning } from './projects.mjs';

const CLIENT = 'client-5.5.1';
const PROGRAM = 'libs/rocketmq-core/test/interop/java/exchange/Exchange.java';

/** @param path a project with the command `rocketmq` @returns a line for the log */
export async function runJavaClient(path) {
  await run(process.execPath, ['tools/apache/fetch.mjs', CLIENT]);
  const ports = ['namesrv', 'broker', 'console', 'management'].flatMap((name) => [`--${name}Port`, '0']);
  const dev = [join(path, 'node_modules/.bin/rocketmq'), 'dev', '--temporary', '--json', ...ports];
  const { end } = await whileRunning(dev, { cwd: path }, async (child, output) => {
    const env = { ...process.env, NAMESRV_ADDR: JSON.parse(output).namesrvAddr };
    const flags = ['-XX:TieredStopAtLevel=1', `-Duser.home=${path}`, '-cp', resolve('.cache/apache', CLIENT, 'lib/*')];
    assert.match(await run('java', [...flags, PROGRAM, 'from-java'], { env }), /^sent 100\nreceived 100 as sent$/m);
    child.kill('SIGTERM');
  });
  assert.equal(end, 0);
  return "Apache's Java client sends and receives through rocketmq dev";
}
