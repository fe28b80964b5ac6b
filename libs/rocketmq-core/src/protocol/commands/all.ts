import type { CheckedCommand, Command } from '../command.js';
import * as access from './access.js';
import * as backup from './backup.js';
import * as consumers from './consumers.js';
import * as messaging from './messaging.js';
import * as operations from './operations.js';
import * as pop from './pop.js';
import * as replication from './replication.js';
import * as routing from './routing.js';
import * as subscriptions from './subscriptions.js';
import * as topics from './topics.js';
import * as transactions from './transactions.js';

// The command files export only rows, so a new row needs no entry here. A row without `actions` does not compile.
const files: readonly Readonly<Record<string, CheckedCommand>>[] = [
  messaging,
  pop,
  consumers,
  transactions,
  topics,
  routing,
  operations,
  access,
  replication,
  backup,
  subscriptions,
];

/** Every request of the protocol. */
export const allCommands: readonly Command[] = files.flatMap((file) => Object.values(file));

const byCode: ReadonlyMap<number, Command> = new Map(allCommands.map((command) => [command.code, command]));

/** @returns undefined for a code that no row has */
export const commandByCode = (code: number): Command | undefined => byCode.get(code);
