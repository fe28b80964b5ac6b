import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { OperationFailed } from 'rocketmq-core/internal/base';
import { BROKER_PROCESSES_MAX, type BrokerAppSettings } from '../broker-settings.js';

/** Further brokers keep their files inside the folders of the first one. A sibling folder could lie outside of a container's volume. */
const SUBFOLDER = 'brokerProcesses';

type Folders = Pick<BrokerAppSettings, 'storePathRootDir' | 'storePathCommitLog' | 'authConfigPath'>;

/**
 * The folders of a broker, without the empty values that stand for defaults.
 * @param number of the broker, from 1
 */
export function foldersOf(settings: Folders, number: number): Folders {
  const inside = (folder: string) => (number === 1 ? folder : join(folder, SUBFOLDER, String(number)));
  const root = settings.storePathRootDir || join(homedir(), 'store');
  // Many files spell out the default, and adding or removing such a line must not move a store.
  const folderOf = (given: string, fallback: string) =>
    given === '' || resolve(given) === resolve(root, fallback) ? join(inside(root), fallback) : inside(given);
  return {
    storePathRootDir: inside(root),
    storePathCommitLog: folderOf(settings.storePathCommitLog, 'commitlog'),
    authConfigPath: folderOf(settings.authConfigPath, ''),
  };
}

/** @param number of the broker, from 1 */
export const brokerNameOf = ({ brokerName }: Pick<BrokerAppSettings, 'brokerName'>, number: number): string =>
  number === 1 ? brokerName : `${brokerName}-${number}`;

/** Whether a broker has run with these folders, or a backup was restored there. An empty folder may be a mount point. */
export function hasStore(folders: Folders): boolean {
  const { storePathRootDir, storePathCommitLog } = foldersOf(folders, 1);
  return existsSync(storePathCommitLog) || existsSync(join(storePathRootDir, 'consumequeue'));
}

/** @throws OperationFailed `refused` when there is a store of a broker beyond `brokerProcesses` */
export function refuseStrandedStores(settings: Folders & Pick<BrokerAppSettings, 'brokerName' | 'brokerProcesses'>): void {
  const { brokerProcesses: count } = settings;
  const beyond = Array.from({ length: BROKER_PROCESSES_MAX - count }, (_, at) => count + 1 + at);
  const stranded = beyond.filter((number) => hasStore(foldersOf(settings, number)));
  if (stranded.length === 0) return;
  const names = stranded.map((number) => brokerNameOf(settings, number));
  const folders = stranded.flatMap((number) => Object.values(foldersOf(settings, number)).filter((path) => basename(path) === `${number}`));
  throw new OperationFailed(
    'refused',
    `with brokerProcesses=${count}, the messages stored by ${names.join(' and ')} would be inaccessible. ` +
      `Start with brokerProcesses=${Math.max(...stranded)} and run ${names.map((name) => `"rocketmq broker remove ${name}"`).join(' and ')}. ` +
      `Afterwards, or if you do not need those messages, delete or move ${[...new Set(folders)].join(' and ')}`,
  );
}
