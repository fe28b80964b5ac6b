import type { Core } from './core.mjs';

export interface Stage {
  readonly core: Core;
  /** The entry point of the Nest package. */
  readonly nest: object;
  readonly NestFactory: object;
  adapter(): object;
  rowsIn(table: string): Promise<readonly object[]>;
}

export interface SceneRecord {
  readonly statements: readonly string[];
  readonly namesrvAddr: string;
  /** What the release itself has observed. */
  readonly found: unknown;
}

export function observeScene(stage: Stage, name: string, namesrvAddr: string): Promise<unknown>;
