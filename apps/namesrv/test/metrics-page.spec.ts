import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NameServer } from 'rocketmq-core/namesrv';
import { NamesrvHost } from '../src/namesrv-host.js';

// The metrics of its controller are in the spec of the same name in rocketmq-core.
it('docs/operations/metrics.md lists every metric of the name server', async () => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/operations/metrics.md'), 'utf8').replaceAll(/ +/g, ' ');
  const metrics = await new NamesrvHost(new NameServer({})).metrics();
  expect(page.match(/^\| `rocketmq_namesrv_.*/gm)).toEqual(metrics.map(({ name, type, help }) => `| \`${name}\` | ${type} | ${help} |`));
});
