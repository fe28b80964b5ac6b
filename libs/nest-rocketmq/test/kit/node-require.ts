import { runInThisContext } from 'node:vm';

/** Node's own `require`. That of Jest cannot load a CommonJS package which requires Nest 12, an ES module. */
export const nodeRequire = (from: string) =>
  (runInThisContext('process') as NodeJS.Process).getBuiltinModule('node:module').createRequire(from);
