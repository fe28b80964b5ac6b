// The tests of this file are one story, and each begins where the last has ended.
import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { run } from '../root/system.js';
import { type Container, Containers, image, repository } from './containers.js';
import { addApplication, expectConsole, expectGrpc, goesOn, masterOf, settingWarnings, storedOrders } from './users.js';

/** As `docker compose config` prints it. */
interface Service {
  readonly command: string[];
  readonly environment: Record<string, string>;
  readonly ports: { target: number; published: string; host_ip?: string }[];
  readonly volumes?: { target: string }[];
  readonly healthcheck: { test: string[] };
}

const PASSWORD = 'secret-of-admin';
const containers = new Containers();
const services = new Map<Container, Service>();
const proxies: Server[] = [];
const replicas: Container[] = [];
let consoleService: Container;
let application: Container;
let ca: string;

/** With the command of docs/operations/helm-and-compose.md. */
async function makeCertificate(ip: string) {
  const names = `subjectAltName=DNS:broker-0,DNS:broker-1,DNS:broker-2,IP:${ip}`;
  const text = await run('openssl', `req -x509 -newkey rsa:2048 -nodes -keyout - -days 365 -subj /CN=mq -addext ${names}`.split(' '));
  const [TLS_KEY = '', TLS_CERT = ''] = text.split(/(?=-----BEGIN)/).map((part) => part.trim());
  return { TLS_KEY, TLS_CERT };
}

async function readServices(env: Readonly<Record<string, string>>): Promise<Record<string, Service>> {
  const variables = Object.entries(env).map((pair) => pair.join('='));
  const command = ['docker-compose', '--file', join(repository, 'docker/compose.failover.yaml'), 'config', '--format=json'];
  return (JSON.parse(await run('env', [...variables, ...command])) as { services: Record<string, Service> }).services;
}

/** As docker-proxy. Ports for the loopback address are left out, because they may be in use on this machine. */
async function publish({ ip }: Container, { ports }: Service, hostIp: string): Promise<void> {
  for (const { target, published } of ports.filter((port) => port.host_ip === undefined)) {
    const options = { noDelay: true, allowHalfOpen: true };
    const proxy = createServer(options, (client) =>
      pipeline(client, connect({ ...options, host: ip, port: target }), client, () => undefined),
    );
    proxies.push(proxy);
    await once(proxy.listen(Number(published), hostIp), 'listening');
  }
}

const healthCheck = (container: Container) => container.exec(...(services.get(container)?.healthcheck.test.slice(1) ?? []));

/** Each check starts a process, so the waiting is done from outside. */
async function healthy(container: Container): Promise<void> {
  const url = `http://${container.ip}:${container === consoleService ? '8082' : '10915/readyz'}`;
  await container.until(url, async () => (await fetch(url)).ok, Boolean);
  await container.until('it is healthy', () => healthCheck(container));
}

beforeAll(async () => {
  const BROKER_IP = await containers.hostIp();
  const tls = await makeCertificate(BROKER_IP);
  ca = tls.TLS_CERT;
  const all = await readServices({ ...tls, BROKER_IP, ADMIN_PASSWORD: PASSWORD, CLUSTER_SECRET: 'secret-of-cluster' });
  for (const [hostName, service] of Object.entries(all)) {
    const volumes = service.volumes?.map(({ target }) => target) ?? [];
    const container = await containers.add({
      hostName,
      command: [...image.entrypoint, ...service.command],
      env: service.environment,
      volumes,
    });
    services.set(container, service);
    await publish(container, service, BROKER_IP);
    if (hostName === 'console') consoleService = container;
    else replicas.push(container);
  }
  const NAMESRV_ADDR = [9876, 9886, 9896].map((port) => `${BROKER_IP}:${port}`).join(';');
  application = await addApplication(containers, { NAMESRV_ADDR, PASSWORD, CA: ca });
  // It stands for a machine that does not know the names of the services.
  application.write('/etc/hosts', '');
});

afterAll(async () => {
  for (const proxy of proxies) proxy.close();
  await containers.remove();
});

describe('the services of compose.failover.yaml', () => {
  it('become healthy, without a warning about their settings', async () => {
    await expect(healthCheck(consoleService)).rejects.toThrow('ECONNREFUSED');
    for (const container of services.keys()) container.start();
    for (const container of services.keys()) await healthy(container);
    expect(replicas.map(settingWarnings)).toEqual([[], [], []]);
  });

  it('serve the command line, the console, gRPC and an application at the published ports', async () => {
    await masterOf(replicas).exec('rocketmq', 'updateTopic', '-c', 'DefaultCluster', '-t', 'orders');
    application.start();
    await goesOn(application);
    await expectConsole(consoleService, 8082, PASSWORD);
    for (const port of [8081, 8091, 8101]) await expectGrpc(`${await containers.hostIp()}:${port}`, { ca });
  });

  it('fail no send while their master restarts on its volume', async () => {
    const master = masterOf(replicas);
    expect(await master.end('SIGTERM')).toBe(0);
    master.start();
    await healthy(master);
    expect(await goesOn(application)).toMatchObject({ failures: [] });
    expect(masterOf(replicas)).not.toBe(master);
  });

  it('lose no message with their master', async () => {
    const master = masterOf(replicas);
    await master.end('SIGKILL');
    await goesOn(application);
    expect(masterOf(replicas)).not.toBe(master);
  });

  it('come back from a backup after the loss of all volumes', async () => {
    // As `docker compose run --volume`.
    const oneOff = await containers.add({ ...masterOf(replicas).spec, hostName: 'one-off', volumes: ['/backups'] });
    const { acknowledged } = await goesOn(application);
    await oneOff.exec('rocketmq', 'backup', '--to', '/backups/monday');
    await Promise.all([application, ...replicas].map((container) => container.lose()));
    for (const replica of replicas) {
      await oneOff.share('/backups', replica);
      await replica.exec('rocketmq', 'restore', '--from', '/backups/monday', '--to', '/data/store');
      replica.start();
    }
    for (const replica of replicas) await healthy(replica);
    expect(await storedOrders(oneOff)).toBeGreaterThanOrEqual(acknowledged);
  });
});
