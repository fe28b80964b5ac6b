import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { messageOf, OperationFailed } from 'rocketmq-core/internal/base';
import { programLogger, runService, type ProcessDoor, type Service } from 'rocketmq-core/internal/service';
import { SystemClock, type Logger } from 'rocketmq-core/internal/runtime';
import { type DevAddresses, DevCluster, type DevOptions } from './dev-cluster.js';

const STOP_TIMEOUT_MS = 5000;

type Terminal = Pick<ProcessDoor, 'stdout' | 'stderr' | 'signals'>;

/**
 * Runs `rocketmq dev` until a signal stops it. The addresses go to standard output, log lines to standard error.
 * @throws OperationFailed when the servers cannot start, fail, or are cut off while they stop
 */
export async function runDev(options: DevOptions, { stdout, stderr, signals }: Terminal): Promise<void> {
  const isTemporary = options.dataDir === undefined;
  const dataDir = resolve(options.dataDir ?? temporaryFolder());
  const logger = programLogger(stderr, (output) => lineLogger(output, options.verbose === true));
  const cluster = new DevCluster({ ...options, dataDir }, logger);
  let onFailure: (reason: string) => void;
  const service: Service = {
    onFailure: (listener) => (onFailure = listener),
    async start() {
      logger.log('info', 'starting', { dataDir });
      const addresses = await cluster.start(onFailure);
      stdout.write(options.json === true ? `${JSON.stringify({ ...addresses, dataDir })}\n` : summary(addresses, dataDir, options));
    },
    stop: (deadlineMs) => cluster.stop(deadlineMs),
  };
  const end = await runService(service, { signals, clock: new SystemClock(), logger, stopTimeoutMs: STOP_TIMEOUT_MS });
  // After a second signal the store may still be writing, hence the retries.
  if (isTemporary) rmSync(dataDir, { recursive: true, force: true, maxRetries: 3 });
  if (end.kind === 'not started') throw new OperationFailed('refused', end.reason);
  if (end.kind === 'failed') throw new OperationFailed('io', `the store has failed: ${end.reason}`);
  if (end.kind === 'cut off') throw new OperationFailed('aborted', 'the local cluster exited before the shutdown was complete');
}

function temporaryFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), 'rocketmq-dev-'));
  } catch (cause) {
    throw new OperationFailed('io', `failed to create a temporary folder: ${messageOf(cause)}. Specify a folder with --dataDir`, { cause });
  }
}

/** One line for each event. Unless it is verbose, only warnings and errors. */
function lineLogger(stream: { write(line: string): void }, isVerbose: boolean): Logger {
  return {
    log(level, message, fields) {
      if (level === 'debug' || (level === 'info' && !isVerbose)) return;
      const time = new Date().toTimeString().slice(0, 8);
      stream.write(`${time} ${level}: ${message}${fields === undefined ? '' : ` ${JSON.stringify(fields)}`}\n`);
    },
  };
}

function summary(addresses: DevAddresses, folder: string, { dataDir, allowAnonymous }: DevOptions): string {
  const { namesrvAddr, proxyAddr } = addresses;
  const forClients = '(give this address to your clients)';
  const entry =
    proxyAddr === undefined
      ? `Name server  ${namesrvAddr}  ${forClients}`
      : `Proxy        ${proxyAddr}  ${forClients}\n  Name server  ${namesrvAddr}  (for administration)`;
  return `RocketMQ is ready. Press Ctrl-C to stop it.

  ${entry}
  Broker       ${addresses.brokerAddr}
  gRPC         ${addresses.grpcEndpoint === undefined ? 'closed  (--grpcPort opens it)' : `${addresses.grpcEndpoint}  (the 5.x SDKs need this address instead)`}
  Console      ${addresses.console}
  Health       ${addresses.management}/readyz  (also /healthz and /metrics)
  Data         ${folder}${dataDir === undefined ? '  (removed on exit)' : ''}
${allowAnonymous === true ? '\nAuthentication is off: anyone who can reach these ports can read and change everything.\n' : ''}
`;
}
