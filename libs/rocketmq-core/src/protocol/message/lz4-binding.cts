import type * as Lz4 from 'lz4-napi';

// eslint-disable-next-line @typescript-eslint/no-require-imports -- an import would load it at the start, although most clients never need it
export const lz4 = () => require('lz4-napi') as typeof Lz4;
