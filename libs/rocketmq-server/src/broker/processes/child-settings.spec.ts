import { homedir } from 'node:os';
import { join } from 'node:path';
import { brokerAppSettings, type BrokerAppSettings } from '../broker-settings.js';
import { settingsOfBroker, withSharedMemory } from './child-settings.js';

const GIB = 2 ** 30;
const defaults = Object.fromEntries(Object.entries(brokerAppSettings).map(([key, row]) => [key, row.fallback])) as BrokerAppSettings;

describe('the settings of child processes', () => {
  it('leave the first broker as it is, and derive the name, ports and folders of the others', () => {
    const settings = { ...defaults, brokerProcesses: 3, haListenPort: 10_912 };
    const root = join(homedir(), 'store/brokerProcesses/3');
    expect(settingsOfBroker(settings, 1)).toEqual(settings);
    expect(settingsOfBroker(settings, 3)).toMatchObject({
      brokerName: 'broker-a-3',
      listenPort: 10_931,
      haListenPort: 0,
      storePathRootDir: root,
      storePathCommitLog: join(root, 'commitlog'),
      authConfigPath: root,
    });
    expect(settingsOfBroker({ ...settings, listenPort: 0 }, 3).listenPort).toBe(0);
  });

  it('keep a commit log and users that have their own folders inside those', () => {
    const settings = { ...defaults, storePathRootDir: '/store', storePathCommitLog: '/log', authConfigPath: '/auth' };
    expect(settingsOfBroker(settings, 2)).toMatchObject({
      storePathCommitLog: join('/log/brokerProcesses/2'),
      authConfigPath: join('/auth/brokerProcesses/2'),
    });
    const spelledOut = settingsOfBroker({ ...settings, storePathCommitLog: '/store/commitlog/' }, 2);
    expect(spelledOut.storePathCommitLog).toBe(join('/store/brokerProcesses/2/commitlog'));
  });

  it('divide the memory among the processes, except for values that are set', () => {
    const settings = { ...defaults, brokerProcesses: 3, grpcProcess: true, serverInputSizeMax: GIB };
    expect(withSharedMemory(settings, (key) => key === 'serverInputSizeMax', 4 * GIB)).toMatchObject({
      serverInputSizeMax: GIB,
      serverOutputSizeMax: GIB / 8,
      accessMessageInMemoryMaxRatio: 13,
    });
  });
});
