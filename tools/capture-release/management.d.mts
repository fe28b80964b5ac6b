import type { Core } from './core.mjs';

export type StartProgram = (
  name: 'broker' | 'namesrv',
  settings: Readonly<Record<string, string | number | boolean>>,
) => Promise<{ readonly address: string; readonly management: string; end(): Promise<unknown> }>;

export function playScene(
  scene: string,
  core: Core,
  start: StartProgram,
  look: (read: () => Promise<unknown>) => Promise<void>,
): Promise<void>;
