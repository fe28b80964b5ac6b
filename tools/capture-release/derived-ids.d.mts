import type { Core } from './core.mjs';

export interface Plan {
  readonly topic: string;
  readonly listeners: readonly { readonly isKeyed?: boolean }[];
}

export function sendCauses(core: Pick<Core, 'client'>, namesrvAddr: string, plan: Plan): Promise<void>;
export function startListeners(scene: { readonly nest: object; readonly app: object }, plan: Plan, revision?: number): Promise<void>;
export function identitiesOf(messages: readonly object[]): string[];
