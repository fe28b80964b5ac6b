import type { Logger } from 'rocketmq-core/internal/runtime';
import { OperationFailed } from 'rocketmq-core/internal/base';
import type { Gateway, GatewayOptions } from 'rocketmq-grpc';

const MISSING = 'gRPC clients cannot connect: install the rocketmq-grpc package alongside rocketmq-server, using the same version';

/** As `Gateway.open`. That package is optional, so like a taken port, its absence is an error only when the settings name the port. */
export async function openGateway(options: GatewayOptions, logger: Logger): Promise<Gateway | undefined> {
  const port = options.config?.grpcServerPort;
  if (port === -1) return undefined;
  const loaded = await import('rocketmq-grpc').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'ERR_MODULE_NOT_FOUND' || !cause.message.includes("package 'rocketmq-grpc'")) throw cause;
    if (port !== undefined) throw new OperationFailed('unavailable', MISSING, { cause });
    logger.log('warn', MISSING);
  });
  return loaded?.Gateway.open(options);
}
