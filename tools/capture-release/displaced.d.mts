import type { Core } from './core.mjs';

export function observeDisplaced(core: Core, folder: string): Promise<object>;
