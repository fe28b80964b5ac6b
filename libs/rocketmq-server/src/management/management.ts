import 'reflect-metadata';
import type { DynamicModule, LoggerService } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { NestExpressApplication } from '@nestjs/platform-express';
import type { Server } from 'node:https';
import { loginRequired, type MayRead } from './login.js';
import type { Logger, managementCertificate } from 'rocketmq-core/service';

/** As on the other ports. Node's default is two minutes. */
const HANDSHAKE_MS = 10_000;

export interface ManagementOptions {
  readonly managementAddress: string;
  readonly managementPort: number;
  /** Whether any free port will do when this one is taken, because the operator has not chosen it. */
  readonly isPortDefault?: boolean;
  readonly logger: Logger;
  /** Decides who may read more than the health. Undefined: any client. */
  readonly mayRead?: MayRead | undefined;
  /** For HTTPS. Undefined: HTTP. */
  readonly certificate?: ReturnType<typeof managementCertificate>;
}

export interface Management {
  readonly url: string;
  close(): Promise<void>;
}

/**
 * Serves the controllers of the module.
 * @throws Error that names the setting when the port cannot be opened
 */
export async function openManagement(
  module: DynamicModule,
  { managementAddress, managementPort, isPortDefault = false, logger, mayRead, certificate }: ManagementOptions,
): Promise<Management> {
  const httpsOptions = certificate && { ...certificate.context, handshakeTimeout: HANDSHAKE_MS };
  const app = await NestFactory.create<NestExpressApplication>(module, {
    logger: nestLogger(logger),
    abortOnError: false,
    bodyParser: false,
    forceCloseConnections: true,
    ...(httpsOptions && { httpsOptions }),
  });
  app.disable('x-powered-by');
  if (mayRead !== undefined) app.use(loginRequired(mayRead));
  try {
    await app.listen(managementPort, managementAddress).catch(async (error: unknown) => {
      if (!isPortDefault || (error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      await app.listen(0, managementAddress);
      logger.log('warn', 'managementPort is taken, so a free port is used', {
        taken: managementPort,
        management: await app.getUrl(),
      });
    });
  } catch (error) {
    await app.close();
    const reason = error instanceof Error ? error.message : String(error);
    throw new Error(
      `managementPort=${managementPort} cannot be opened: ${reason}. Set another managementPort; 0 takes any that is free, -1 opens none`,
      { cause: error },
    );
  }
  certificate?.start(app.getHttpServer() as Server);
  const close = async () => {
    await certificate?.stop();
    await app.close();
  };
  return { url: await app.getUrl(), close };
}

/** Passes on the messages of Nest. Its reports about the start are useful to developers only, so they get level `debug`. */
function nestLogger(logger: Logger): LoggerService {
  const at = (level: 'debug' | 'warn' | 'error') => (message: unknown, context?: unknown) => {
    logger.log(level, String(message), typeof context === 'string' ? { context } : undefined);
  };
  return {
    log: at('debug'),
    warn: at('warn'),
    // `openManagement` reports a port that cannot be opened itself.
    error: (message: unknown, context?: unknown) => at(/^Error: listen /.test(String(message)) ? 'debug' : 'error')(message, context),
  };
}
