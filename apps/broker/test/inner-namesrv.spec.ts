import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brokerSettings } from 'rocketmq-core/internal/broker';
import { settingsOfFile } from 'rocketmq-core/internal/service';
import { freeListenPort, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { innerNamesrv } from 'rocketmq-server/internal/broker';
import { runBroker } from '../src/broker-app.js';

describe('rocketmq-broker with a name server inside', () => {
  let folder = '';
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'inner-namesrv-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  async function run(lines: readonly string[], env = {}) {
    const [file, port, program] = [join(folder, 'namesrv.conf'), await freeListenPort(), new ScriptedProcess()];
    await writeFile(file, [`listenPort=${port}`, ...lines].join('\n'));
    const flags = {
      namesrvConfigFile: file,
      namesrvAddr: `127.0.0.1:${port}`,
      managementPort: '0',
      storePathRootDir: join(folder, 'store'),
    };
    const argv = Object.entries(flags).flatMap(([key, value]) => [`--${key}`, value]);
    return { program, port, end: runBroker(program.door(argv, { ROCKETMQ_LISTEN_PORT: '0', ...env })) };
  }

  it('runs a name server and a controller, which the variables of the broker do not configure', async () => {
    const { program, end } = await run([
      'enableControllerInNamesrv=true',
      'controllerDLegerPeers=n0-127.0.0.1:0',
      `controllerStorePath=${folder}`,
    ]);
    const { management } = await program.line('ready');
    expect(await program.line('broker registered')).toMatchObject({ server: 'namesrv' });
    expect(await (await fetch(`${String(management)}/metrics`)).text()).toContain('rocketmq_controller_role{peer_id="n0"} 3');
    expect(await (await fetch(`${String(management)}/readyz/controller`)).json()).toEqual({ status: 'ready', role: 'leader' });
    program.signals.emit('SIGTERM');
    expect(await end).toBe(0);
  });

  async function build(brokerLine: string, line = '') {
    const namesrvConfigFile = join(folder, 'namesrv.conf');
    const controller = `enableControllerInNamesrv=true\ncontrollerDLegerPeers=n0-127.0.0.1:0\ncontrollerStorePath=${folder}\n`;
    await writeFile(namesrvConfigFile, controller + line);
    const logger = { log: () => undefined };
    const broker = settingsOfFile({ table: brokerSettings, readFile: () => Buffer.from(brokerLine) }, 'broker.conf', logger);
    return innerNamesrv({ ...broker, namesrvConfigFile, enableInnerNamesrv: false }, {}, logger);
  }

  const refusal = (wayOut: string) => ({ reason: 'refused', message: expect.stringContaining(wayOut) as string });

  it.each([
    ['authenticationEnabled=true', 'allowAnonymous=true'],
    ['tls.server.mode=enforcing', 'tls.server.mode=disabled'],
  ])('with %s refuses an unprotected name server, unless its file has %s', async (settings, wayOut) => {
    await expect(build(settings)).rejects.toMatchObject(refusal(wayOut));
    await expect(build(settings, wayOut)).resolves.toBeDefined();
  });

  it('judges both servers with their tls.config.file', async () => {
    const file = join(folder, 'tls.properties');
    await writeFile(file, 'tls.server.mode=enforcing');
    await expect(build(`tls.config.file=${file}`)).rejects.toMatchObject(refusal('TLS is not configured, although the broker requires it'));
    await writeFile(file, 'tls.protocols=TLSv1.3');
    const withoutCertificate = build('tls.server.mode=enforcing', `tls.config.file=${file}`);
    await expect(withoutCertificate).rejects.toMatchObject(refusal('TLS is not configured, although the broker requires it'));
  });

  it('lets its variables override its file, and names a misspelled one', async () => {
    const { program, port, end } = await run(['enableControllerInNamesrv=true'], {
      ROCKETMQ_INNER_NAMESRV_ENABLE_CONTROLLER_IN_NAMESRV: 'false',
      ROCKETMQ_INNER_NAMESRV_LISTEN_PROT: '1',
    });
    await program.line(
      `the unknown variable ROCKETMQ_INNER_NAMESRV_LISTEN_PROT is ignored (did you mean ROCKETMQ_INNER_NAMESRV_LISTEN_PORT? listenPort=${port} is in effect)`,
    );
    const { management } = await program.line('ready');
    expect(await (await fetch(`${String(management)}/readyz/controller`)).json()).toEqual({ status: 'off' });
    program.signals.emit('SIGTERM');
    expect(await end).toBe(0);
  });

  it('needs no file with enableInnerNamesrv, and then demands the login of the broker', async () => {
    const logger = { log: () => undefined };
    const readFile = () => 'authenticationEnabled=true\ninitAuthenticationUser={"username":"admin","password":"secret"}';
    const broker = { ...settingsOfFile({ table: brokerSettings, readFile }, 'broker.conf', logger), namesrvConfigFile: '' };
    const atPort = (port: string) =>
      innerNamesrv({ ...broker, enableInnerNamesrv: true }, { ROCKETMQ_INNER_NAMESRV_LISTEN_PORT: port }, logger);
    expect(() => atPort('any')).toThrow(/listenPort=any is invalid.*ROCKETMQ_INNER_NAMESRV_LISTEN_PORT/);
    const server = atPort('0');
    await server?.start();
    const admitted = ['secret', 'wrong'].map((password) => server?.mayRead({ username: 'admin', password, address: '127.0.0.1' }));
    await server?.stop(0);
    expect(admitted).toEqual([true, false]);
  });

  it('names the file and the line of a wrong setting', async () => {
    const { program, end } = await run(['enableControllerInNamesrv=yes']);
    expect(await end).toBe(1);
    expect(program.stderr).toMatch(/namesrv\.conf: .*enableControllerInNamesrv=yes is invalid.*line 2/s);
  });
});
