import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NodeFileSystem } from 'rocketmq-core/internal/runtime';
import { OperationFailed } from 'rocketmq-core/internal/base';
import { BROKER_PROCESSES_MAX, type BrokerAppSettings } from '../broker-settings.js';
import { brokerNameOf, foldersOf, hasStore } from './store-folders.js';

/** The marker is stored in the first broker's folder, because a disk may be mounted at any folder below it. */
const markerOf = (settings: BrokerAppSettings, number: number) => join(foldersOf(settings, 1).storePathRootDir, `knownStore-${number}`);

const numbers = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, at) => first + at);
const namesIn = (folder: string) => (existsSync(folder) && statSync(folder).isDirectory() ? readdirSync(folder) : []);

/** Whether there is a file of a commit log or of a queue at this depth below the folder. */
const hasSegment = (folder: string, depth: number): boolean =>
  namesIn(folder).some((name) => (depth === 0 ? /^\d{20}$/.test(name) : hasSegment(join(folder, name), depth - 1)));

/** Records which of the further brokers have a store. Call it when they run. */
export async function recordStores(settings: BrokerAppSettings): Promise<void> {
  const files = new NodeFileSystem();
  for (const number of numbers(2, BROKER_PROCESSES_MAX)) {
    const marker = markerOf(settings, number);
    const isRunning = number <= settings.brokerProcesses && hasStore(foldersOf(settings, number));
    if (isRunning === existsSync(marker)) continue;
    if (isRunning) files.openSync(marker, 'create').closeSync();
    else rmSync(marker);
    await files.syncFolder(dirname(marker));
  }
}

/** An empty start would hide the messages of a disk that is not mounted, and reuse their offsets. @throws OperationFailed `refused` */
export function refuseMissingStores(settings: BrokerAppSettings): void {
  // A replica gets its messages back from the master.
  if (settings.enableControllerMode || settings.brokerRole === 'SLAVE') return;
  for (const number of numbers(1, settings.brokerProcesses)) {
    const loss = lossOf(settings, number);
    if (loss === undefined) continue;
    throw new OperationFailed(
      'refused',
      `the messages of ${brokerNameOf(settings, number)} are missing from ${loss.folder}: mount its disk, or restore a backup. To start without them, ${loss.remedy}`,
    );
  }
}

function lossOf(settings: BrokerAppSettings, number: number): { folder: string; remedy: string } | undefined {
  const folders = foldersOf(settings, number);
  const { storePathRootDir: root, storePathCommitLog: log } = folders;
  const queues = join(root, 'consumequeue');
  if (!hasSegment(log, 0) && hasSegment(queues, 2)) return { folder: log, remedy: `delete ${queues} and ${join(root, 'checkpoint')}` };
  if (hasStore(folders)) return undefined;
  const marker = markerOf(settings, number);
  if (existsSync(marker)) return { folder: root, remedy: `delete ${marker}` };
  // The first broker starts before the others, so their messages show that it has had a store.
  const isKnown =
    number === 1 && numbers(2, settings.brokerProcesses).some((other) => hasSegment(foldersOf(settings, other).storePathCommitLog, 0));
  return isKnown ? { folder: root, remedy: `create the folder ${log}` } : undefined;
}
