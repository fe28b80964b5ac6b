import type { ConsolePrograms } from './console-inputs.mjs';
import type { Core } from './core.mjs';

export type Call = { readonly line: string } | { readonly route: string };
export type Answer = { readonly exitCode?: number; readonly status?: number };

export class ConsoleCluster {
  constructor(core: Core, programs: ConsolePrograms);
  start(): Promise<void>;
  stop(): Promise<void>;
  advance(): Promise<void>;
  answerTo(call: Call): Promise<Answer>;
}
