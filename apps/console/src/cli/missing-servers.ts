import { OperationFailed } from 'rocketmq-core/client';

/** The servers are an optional peer, because the console and the other commands work without them. */
export function explainMissingServers(cause: NodeJS.ErrnoException): never {
  const isMissing = cause.code === 'ERR_MODULE_NOT_FOUND' && cause.message.includes("package 'rocketmq-server'");
  if (!isMissing) throw cause;
  const message = 'the rocketmq-server package is not installed. Install it alongside rocketmq-console, using the same version';
  throw new OperationFailed('unavailable', message, { cause });
}
