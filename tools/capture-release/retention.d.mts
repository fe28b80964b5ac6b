import type { Core } from './core.mjs';
import type { StoreRecord } from './observe.mjs';

type Protocol = typeof import('rocketmq-core/internal/protocol');

export function observeRetention(core: Core & { readonly protocol: Protocol }, folder: string, record: StoreRecord): Promise<object>;
