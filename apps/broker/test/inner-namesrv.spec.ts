import { jest } from '@jest/globals';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort, ScriptedProcess } from 'rocketmq-core/testing';
import { runBroker } from '../src/broker-app.js';
import { innerNamesrv } from '../src/inner-namesrv.js';

jest.setTimeout(60_000);

describe('rocketmq-broker with namesrvConfigFile', () => {
  let folder = '';
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'inner-namesrv-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  async function run(lines: readonly string[]) {
    const [file, port, program] = [join(folder, 'namesrv.conf'), await freeListenPort(), new ScriptedProcess()];
    await writeFile(file, [`listenPort=${port}`, ...lines].join('\n'));
    const flags = {
      namesrvConfigFile: file,
      namesrvAddr: `127.0.0.1:${port}`,
      managementPort: '0',
      storePathRootDir: join(folder, 'store'),
    };
    const argv = Object.entries(flags).flatMap(([key, value]) => [`--${key}`, value]);
    return { program, end: runBroker(program.door(argv, { ROCKETMQ_LISTEN_PORT: '0' })) };
  }

  it('runs a name server and a controller, which its environment does not configure', async () => {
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

  it.each([
    [{ authenticationEnabled: true, 'tls.server.mode': 'permissive' }, 'allowAnonymous=true'],
    [{ authenticationEnabled: false, 'tls.server.mode': 'enforcing' }, 'tls.server.mode=disabled'],
  ] as const)('with %j refuses an unprotected name server, unless its file has %s', async (settings, wayOut) => {
    const namesrvConfigFile = join(folder, 'namesrv.conf');
    const lines = `enableControllerInNamesrv=true\ncontrollerDLegerPeers=n0-127.0.0.1:0\ncontrollerStorePath=${folder}\n`;
    const build = () => innerNamesrv({ ...settings, namesrvConfigFile }, { log: () => undefined });
    await writeFile(namesrvConfigFile, lines);
    expect(build).toThrow(wayOut);
    await writeFile(namesrvConfigFile, lines + wayOut);
    expect(build()).toBeDefined();
  });

  it('names the file and the line of a wrong setting', async () => {
    const { program, end } = await run(['enableControllerInNamesrv=yes']);
    expect(await end).toBe(1);
    expect(program.stderr).toMatch(/namesrv\.conf: .*enableControllerInNamesrv=yes is refused.*line 2/s);
  });
});
