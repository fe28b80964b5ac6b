import { readFileSync } from 'node:fs';
import { withStatedSettings } from 'rocketmq-core/internal/broker';
import { runProgram, type ProcessDoor } from 'rocketmq-core/internal/service';
import {
  brokerAppSettings,
  brokerProblem,
  type BrokerRuntime,
  buildBroker,
  innerNamesrv,
  STOP_TIMEOUT_MS,
} from 'rocketmq-server/internal/broker';
import { openLogger, readCommandLine } from 'rocketmq-server/internal/program';

/** Runs the broker from the command line to the end. @returns the exit code */
export function runBroker(door: ProcessDoor, runtime: BrokerRuntime = {}): Promise<number> {
  const { env } = door;
  return runProgram(
    {
      name: 'rocketmq-broker',
      table: brokerAppSettings,
      readCommandLine: (process) => readCommandLine(brokerAppSettings, process, new URL('../package.json', import.meta.url)),
      readFile: (path) => readFileSync(path),
      complete: withStatedSettings,
      problem: brokerProblem,
      openLogger,
      build: (settings, logger, isGiven) =>
        buildBroker(settings, logger, { env, isGiven, runtime, namesrv: (log, network) => innerNamesrv(settings, env, log, network) }),
      stopTimeoutMs: STOP_TIMEOUT_MS,
    },
    door,
  );
}
