import type { RocketMQConnectionOptions } from 'nest-rocketmq';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { rocketmqOptions } from '../../src/messaging.module.js';
import { settingsSchema, validateEnv } from '../../src/settings.js';
import { Pile } from './pile.js';
import { walkThroughRemedies } from './remedies.js';

// A smaller pile ends before each step has a rate.
const MESSAGES_MIN = 2000;
const MESSAGES_MAX = 1_000_000;

const USAGE = `Usage: npm run pile-up -- [options]
  --messages <number>            size of the backlog, ${MESSAGES_MIN} to ${MESSAGES_MAX} (default: 100000)
  -n, --namesrvAddr <host:port>  cluster to use (default: a temporary broker in this process)`;

const options = {
  messages: { type: 'string', default: '100000' },
  namesrvAddr: { type: 'string', short: 'n' },
  help: { type: 'boolean', short: 'h' },
} as const;

async function withTemporaryBroker(work: (connection: RocketMQConnectionOptions) => Promise<void>): Promise<void> {
  const dataDir = await mkdtemp(join(tmpdir(), 'pile-up-'));
  try {
    const servers = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0 });
    await work({ namesrvAddr: servers.namesrvAddr }).finally(() => servers.onApplicationShutdown());
  } finally {
    await rm(dataDir, { recursive: true, force: true });
  }
}

export async function runPileUp(args: string[], print: (line: string) => void, signal: AbortSignal): Promise<void> {
  const { messages, namesrvAddr, help } = parseArgs({ args, options }).values;
  if (help) return print(USAGE);
  const size = Number(messages);
  if (!Number.isInteger(size) || size < MESSAGES_MIN || size > MESSAGES_MAX)
    throw new RangeError(`--messages is ${messages}, but must be a whole number from ${MESSAGES_MIN} to ${MESSAGES_MAX}`);

  const run = async (connection: RocketMQConnectionOptions) => {
    const pile = new Pile(connection, size, signal);
    try {
      await walkThroughRemedies(pile, print);
    } finally {
      await pile.remove().catch((error: Error) => print(`Failed to delete the topics and groups named ${pile.topic}*: ${error.message}`));
    }
  };
  if (namesrvAddr === undefined) return withTemporaryBroker(run);
  const { credentials, tls } = rocketmqOptions(validateEnv(settingsSchema, process.env)).client ?? {};
  await run({ namesrvAddr, client: { credentials, tls } });
}
