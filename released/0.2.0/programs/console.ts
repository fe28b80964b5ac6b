// The console on its own port, in a server of the application, and in a Nest application.
import { type CanActivate, Injectable, Module } from '@nestjs/common';
import { createServer } from 'node:http';
import { type ConsoleHandler, type ConsoleOptions, createConsole, type RunningConsole, startConsole } from 'rocketmq-console';
import { LoopbackGuard, RocketMQConsoleModule } from 'rocketmq-console/nest';

const options: ConsoleOptions = {
  connection: { namesrvAddr: '127.0.0.1:9876', credentials: { accessKey: 'viewer', secretKey: 'secret' } },
  readOnly: true,
  allowedHosts: ['mq.example'],
  logger: { log: (level, message, fields) => console.log(level, message, fields) },
};

export async function onItsOwnPort(): Promise<string> {
  const running: RunningConsole = await startConsole({ ...options, host: '127.0.0.1', port: 0, allowAnonymous: false });
  await running.close();
  return running.url;
}

export function inAServer(): Promise<void> {
  const handler: ConsoleHandler = createConsole({ ...options, guarded: true });
  handler.start();
  createServer((request, response) => void handler.handle(request, response, { basePath: '/mq' }));
  return handler.close();
}

@Injectable()
class AdminGuard implements CanActivate {
  canActivate(): boolean {
    return false;
  }
}

@Module({ imports: [RocketMQConsoleModule.forRoot({ ...options, guard: LoopbackGuard })] })
export class DevelopmentApp {}

@Module({
  imports: [
    RocketMQConsoleModule.forRootAsync({
      path: 'mq',
      guard: [AdminGuard, { canActivate: () => true }],
      imports: [],
      inject: ['NAMESRV'],
      useFactory: (namesrvAddr: string) => ({ connection: { namesrvAddr } }),
    }),
  ],
})
export class ProductionApp {}
