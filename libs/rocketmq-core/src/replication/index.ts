export { asEmptySlave } from './empty-slave.js';
export { EpochFile } from './epoch-file.js';
export { HaFollower, type FollowerStatus, type HaFollowerOptions } from './ha-follower.js';
export { haPortProblem } from './ha-guard.js';
export { HaMaster, type HaMasterOptions } from './ha-master.js';
export type { HaConfig } from './ha-options.js';
export type { TableGate } from './master-link.js';
export type { SlaveState } from './slave-link.js';
