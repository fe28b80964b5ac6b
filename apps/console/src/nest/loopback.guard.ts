import type { IncomingMessage } from 'node:http';
import { type CanActivate, type ExecutionContext, ForbiddenException, Injectable } from '@nestjs/common';
import { isLoopback } from 'rocketmq-core/internal/remoting';

const proxyHeaders = ['forwarded', 'x-forwarded-for', 'x-real-ip', 'via'];

/**
 * Admits browsers on this machine while `NODE_ENV` is `development` or `test`, and rejects all requests otherwise. A proxy on the same machine can make every
 * visitor look local, and many servers do not set `NODE_ENV` at all.
 */
@Injectable()
export class LoopbackGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    const { socket, headers } = context.switchToHttp().getRequest<Pick<IncomingMessage, 'socket' | 'headers'>>();
    if (!isLoopback(socket.remoteAddress ?? '') || proxyHeaders.some((name) => headers[name] !== undefined)) return false;
    if (['development', 'test'].includes(process.env.NODE_ENV ?? '')) return true;
    throw new ForbiddenException(
      'LoopbackGuard is for development: set NODE_ENV=development on your own machine. On a server, pass your own guard, or run `rocketmq console`',
    );
  }
}
