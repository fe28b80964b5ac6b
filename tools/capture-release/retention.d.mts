import type { Core } from './core.mjs';
import type { StoreRecord } from './observe.mjs';

export function observeRetention(core: Core, folder: string, record: StoreRecord): Promise<object>;
