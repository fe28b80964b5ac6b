import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ScriptedProcess } from 'rocketmq-core/internal/testing';
import { runBroker } from '../src/broker-app.js';

async function run(line: string) {
  const process = new ScriptedProcess();
  return { code: await runBroker(process.door(line.split(' '))), stderr: process.stderr };
}

describe('the settings of child processes', () => {
  const two = '--brokerProcesses 2 -n 127.0.0.1:9876';
  it.each([
    ['--brokerProcesses 2', 'brokerProcesses=2 requires a name server'],
    ['--grpcProcess true', 'grpcProcess=true requires a name server'],
    ['--brokerProcesses 0', 'from 1 to 32'],
    [`${two} --grpcProcess true --grpcServerPort=-1`, 'requires a gRPC port'],
    [`${two} --authenticationEnabled true`, 'set innerClientAuthenticationCredentials'],
    [`${two} --enableControllerMode true`, 'enableControllerMode makes this broker part of a replica set'],
    [`${two} --brokerRole SLAVE`, 'brokerRole makes this broker part of a replica set'],
    [`${two} --haAllowedAddresses 127.0.0.1`, 'haAllowedAddresses makes this broker part of a replica set'],
    [`${two} --listenPort 10905`, 'broker 2 would use ports 10913 and 10915, but managementPort is set to 10915'],
    [`${two} --grpcServerPort 10919`, 'but grpcServerPort is set to 10919'],
    [`${two} --haListenPort 10921`, 'but haListenPort is set to 10921'],
    [`${two} --listenPort 65530`, 'port 65540, which is out of range'],
  ])('refuse %s', async (line, message) => {
    expect(await run(`${line} -p`)).toEqual({ code: 64, stderr: expect.stringContaining(message) });
  });

  const segment = '0'.repeat(20);
  it.each([
    ['knownStore-2', 'broker-a-2', 'brokerProcesses/2'],
    [`consumequeue/orders/0/${segment}`, 'broker-a', 'commitlog'],
    [`brokerProcesses/2/commitlog/${segment}`, 'broker-a', '.'],
  ])('refuse a store in which only %s is left', async (file, brokerName, missing) => {
    const store = mkdtempSync(join(tmpdir(), 'missing-'));
    mkdirSync(dirname(join(store, file)), { recursive: true });
    writeFileSync(join(store, file), '');
    const result = await run(`${two} --storePathRootDir ${store} --listenPort 0 --managementPort 0`);
    rmSync(store, { recursive: true });
    expect(result).toEqual({ code: 1, stderr: expect.stringContaining(`of ${brokerName} are missing from ${join(store, missing)}:`) });
  });

  it('refuse a single broker beside the stores of others, and name every folder to remove', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'stranded-'));
    const [store, log] = [join(folder, 'store'), join(folder, 'log')];
    mkdirSync(join(log, 'brokerProcesses/3'), { recursive: true });
    const { code, stderr } = await run(`--storePathRootDir ${store} --storePathCommitLog ${log} --listenPort 0 --managementPort 0`);
    rmSync(folder, { recursive: true });
    expect(code).toBe(1);
    expect(stderr).toContain('Start with brokerProcesses=3 and run "rocketmq broker remove broker-a-3"');
    expect(stderr).toContain(`delete or move ${join(store, 'brokerProcesses/3')} and ${join(log, 'brokerProcesses/3')}`);
  });
});
