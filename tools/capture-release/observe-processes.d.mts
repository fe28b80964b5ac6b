import type { Credentials } from 'rocketmq-core/client';
import type { Core } from './core.mjs';
import type { Program, Settings } from './programs.mjs';

/** The JSON file beside the image of the stores. */
export interface ProcessesRecord {
  /** The settings that name folders, with paths inside the image. */
  readonly folders: Readonly<Record<string, string>>;
  readonly credentials: Credentials;
  /** What the release itself has read from the image. */
  readonly found: object;
}

export function observeProcesses(
  core: Core,
  start: (settings: Settings) => Promise<Program>,
  folder: string,
  record: ProcessesRecord,
): Promise<object>;
