// Checks the Dockerfile, its entry point and compose.dev.yaml against the tree, because continuous integration cannot build the image. Copied files exist or are built,
// scripts and workspaces are in package.json, run-time dependencies are copied, the ports are the defaults, and this image and the sample's use the
// right release of Node.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const violations = [];
const read = (path) => readFileSync(path, 'utf8');
const root = JSON.parse(read('package.json'));
const projects = Object.values(JSON.parse(read('nest-cli.json')).projects).map((project) => project.root);
// A folder would also select the workspaces below it.
const nameOf = (project) => JSON.parse(read(join(project, 'package.json'))).name;
const lines = read('Dockerfile')
  .replace(/^\s*#.*\n/gm, '')
  .replaceAll(/\\\n/g, ' ')
  .split('\n');
const of = (word) => lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1).trim());
const expect = (holds, what) => holds || violations.push(what);

// As in .dockerignore: folder names at any depth, or paths from the root.
const ignored = read('.dockerignore')
  .split('\n')
  .filter(Boolean)
  .map((line) => new RegExp(`^${line.replaceAll('.', '\\.').replace('**/', '(.*/)?')}(/|$)`));
const isBuilt = (path) => projects.some((project) => path === join(project, 'dist'));
const inImage = [];

for (const copy of of('COPY')) {
  const [from, ...words] = copy.startsWith('--from=') ? copy.split(/\s+/) : [undefined, ...copy.split(/\s+/)];
  const target = words.pop();
  for (const source of words) {
    const path = from === undefined ? source : source.replace(/^\/src\//, '');
    const isThere = from === undefined ? existsSync(path) && !ignored.some((one) => one.test(path)) : isBuilt(path) || existsSync(path);
    expect(isThere, `COPY ${copy}: ${path} is not there`);
    inImage.push(target.endsWith('/') ? join(target, path.split('/').at(-1)) : target);
  }
}

for (const command of of('RUN').flatMap((line) => line.split('&&').map((part) => part.trim()))) {
  const script = /^npm run (\S+)/.exec(command)?.[1];
  expect(script === undefined || Object.hasOwn(root.scripts, script), `RUN ${command}: package.json has no script ${script}`);
  for (const [, workspace] of command.matchAll(/-w (\S+)/g))
    expect(projects.map(nameOf).includes(workspace), `RUN ${command}: there is no workspace ${workspace}`);
}

// npm installs a package in the folder of a workspace when the root has another version of it.
for (const [path, { dev }] of Object.entries(JSON.parse(read('package-lock.json')).packages)) {
  const [, workspace, modules] = /^((?:apps|libs)\/[^/]+)(\/node_modules)\//.exec(path) ?? [];
  if (dev || !inImage.includes(`${workspace}/dist`)) continue;
  expect(inImage.includes(workspace + modules), `the image has ${workspace} without ${path}`);
}

const entry = /"(\w+)"/.exec(of('ENTRYPOINT')[0] ?? '')?.[1];
expect(inImage.includes(`/usr/local/bin/${entry}`), `ENTRYPOINT ${entry} is not in the image`);
const script = of('COPY')
  .find((copy) => copy.endsWith(`/${entry}`))
  ?.split(/\s+/)[0];
const branches = [...(existsSync(script ?? '') ? read(script) : '').matchAll(/^ +(\S+)\) .*exec node .*\/app\/(\S+) "\$@" ;;$/gm)];
const programs = [
  ['broker', 'apps/broker', 'rocketmq-broker'],
  ['namesrv', 'apps/namesrv', 'rocketmq-namesrv'],
  ['serve', 'apps/console', 'rocketmq'],
  ['*', 'apps/console', 'rocketmq'],
];
for (const [word, workspace, name] of programs) {
  const file = branches.find((branch) => branch[1] === word)?.[2];
  const bin = join(workspace, JSON.parse(read(`${workspace}/package.json`)).bin[name]);
  expect(file === bin, `for ${word} the entry point starts ${file}, the bin is ${bin}`);
  for (const part of ['dist', 'package.json']) expect(inImage.includes(`${workspace}/${part}`), `the image has no ${workspace}/${part}`);
  expect(
    of('RUN').some((line) => line.includes(`-w ${nameOf(workspace)}`)),
    `the image lacks the dependencies of ${workspace}`,
  );
}

const ports = { namesrv: 'libs/rocketmq-core/src/namesrv/config.ts', broker: 'libs/rocketmq-core/src/broker/config/broker-config.ts' };
const portOf = (path) => Number(/listenPort: int\(\s*([\d_]+)/.exec(read(path))?.[1].replaceAll('_', ''));
const consolePort = /DEFAULT_PORT = (\d+)/.exec(read('apps/console/src/server/start-console.ts'))?.[1];
const managementPort = /MANAGEMENT_PORT = ([\d_]+)/.exec(read('libs/rocketmq-server/src/dev/dev-cluster.ts'))?.[1].replaceAll('_', '');
const grpcPort = /grpcServerPort: int\(\s*(\d+)/.exec(read('libs/rocketmq-core/src/service/grpc-settings.ts'))?.[1];
const [namesrvPort, brokerPort] = [portOf(ports.namesrv), portOf(ports.broker)];
const controllerPort = /CONTROLLER_ADDR: [\w-]+:(\d+)/.exec(read('docker/compose.failover.yaml'))?.[1];
const wanted = [namesrvPort, controllerPort, brokerPort, brokerPort - 2, brokerPort + 1, grpcPort, consolePort, managementPort].join(' ');
expect(of('EXPOSE').join(' ') === wanted, `EXPOSE ${of('EXPOSE').join(' ')}: the ports are ${wanted}`);
// The images use the major version of Node that the packages require.
const [major] = /\d+/.exec(JSON.parse(read('package.json')).engines.node);
for (const file of ['Dockerfile', 'apps/sample-order/standalone/Dockerfile'])
  for (const [, image] of read(file).matchAll(/^FROM (\S+)/gm))
    expect(image.startsWith(`node:${major}-`), `${file} uses ${image} instead of Node ${major}`);

// `rocketmq dev` has no login, so its compose file publishes ports on loopback only.
const dev = read('docker/compose.dev.yaml');
const published = [...(/^ +ports:\s+\[([^\]]*)\]/m.exec(dev)?.[1] ?? '').matchAll(/[\d.:]+/g)].join(' ');
const devPorts = [namesrvPort, brokerPort, brokerPort - 2, grpcPort, consolePort, managementPort]
  .map((port) => `127.0.0.1:${port}:${port}`)
  .join(' ');
expect(published === devPorts, `compose.dev.yaml publishes ${published}: the ports are ${devPorts}`);
expect(dev.includes(`:${managementPort}/readyz`), `the health check of compose.dev.yaml does not ask port ${managementPort}`);
for (const [flag, name] of dev.matchAll(/--(\w+)/g))
  expect(new RegExp(`'(--)?${name}'`).test(read('apps/console/src/cli/dev-command.ts')), `compose.dev.yaml: rocketmq dev has no ${flag}`);
expect(inImage.includes('libs/rocketmq-server/dist'), 'the image lacks rocketmq-server, which `rocketmq dev` loads');

for (const violation of violations) console.error(violation);
if (violations.length > 0) process.exitCode = 1;
else console.log('the Dockerfile agrees with the tree');
