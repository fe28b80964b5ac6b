import type { Core } from './core.mjs';
import type { StoreRecord } from './observe.mjs';

/** The JSON file beside the image of a set. */
export interface SetRecord extends StoreRecord {
  /** The last epoch of the release. */
  readonly masterEpoch: number;
  readonly bootId: string;
}

export function observeSet(core: Core, folder: string, record: SetRecord): Promise<SetRecord['found']>;
