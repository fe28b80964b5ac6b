import 'reflect-metadata';
import type { DynamicModule, LoggerService } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { NestExpressApplication } from '@nestjs/platform-express';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Server } from 'node:https';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { hostProblem } from '../monitoring/host-check.js';
import { isAllowed, LOGIN_CHALLENGE } from '../monitoring/login.js';
import { httpsOptionsOf, type Management, type ManagementOptions, openPort } from '../monitoring/management-port.js';

/**
 * Serves the controllers of a Nest module at a management address. The servers of this project use `serveManagement`, which loads no Nest.
 * @throws Error that names the setting when the port cannot be opened
 */
export async function openManagement(module: DynamicModule, options: ManagementOptions): Promise<Management> {
  const { managementAddress, logger, mayRead, certificate } = options;
  const httpsOptions = httpsOptionsOf(options);
  const app = await NestFactory.create<NestExpressApplication>(module, {
    logger: nestLogger(logger),
    abortOnError: false,
    bodyParser: false,
    forceCloseConnections: true,
    ...(httpsOptions && { httpsOptions }),
  });
  app.disable('x-powered-by');
  app.use((request: IncomingMessage & { readonly path: string }, response: ServerResponse, next: () => void) => {
    const problem = hostProblem(request.path, request, options);
    if (problem !== undefined) response.writeHead(403, { 'Content-Type': 'text/plain; charset=utf-8' }).end(problem);
    else if (mayRead === undefined || isAllowed(request.path, request, mayRead)) next();
    else response.writeHead(401, LOGIN_CHALLENGE).end();
  });
  const listen = (port: number) => app.listen(port, managementAddress).then(() => app.getUrl());
  const url = await openPort(listen, options).catch(async (error: unknown) => {
    await app.close();
    throw error;
  });
  certificate?.start(app.getHttpServer() as Server);
  const close = async () => {
    await certificate?.stop();
    await app.close();
  };
  return { url, close };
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
