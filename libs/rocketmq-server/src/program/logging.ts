import { pino } from 'pino';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { programLogger, type ProcessDoor } from 'rocketmq-core/internal/service';

export interface LogSettings {
  readonly logLevel: string;
  readonly logFormat: string;
}

/** Writes each line at once, so that none is lost when the process ends. Lines that the output cannot take are counted. */
export async function openLogger({ logLevel, logFormat }: LogSettings, { stdout }: Pick<ProcessDoor, 'stdout'>): Promise<Logger> {
  const options = {
    level: logLevel,
    base: undefined,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
  };
  const format = logFormat === 'pretty' ? await prettyFormat(stdout) : (line: string) => line;
  return programLogger(stdout, (output) => {
    const lines = pino(options, { write: (line) => output.write(format(line)) });
    return { log: (level, message, fields = {}) => lines[level](fields, message) };
  });
}

async function prettyFormat(stdout: NodeJS.WritableStream): Promise<(line: string) => string> {
  const { prettyFactory } = await import('pino-pretty');
  return prettyFactory({ colorize: 'isTTY' in stdout && stdout.isTTY === true, translateTime: 'SYS:yyyy-mm-dd HH:MM:ss.l' });
}
