import { ForbiddenException, Injectable, type ExecutionContext } from '@nestjs/common';
import type { IncomingMessage } from 'node:http';
import { LoopbackGuard } from 'rocketmq-console/nest';

export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(host);

/** Also refuses what other sites send through a local browser: `Origin` names them, or `Host` after DNS rebinding. */
@Injectable()
export class LocalGuard extends LoopbackGuard {
  override canActivate(context: ExecutionContext): boolean {
    const { headers } = context.switchToHttp().getRequest<IncomingMessage>();
    const { host = '', origin = `http://${host}` } = headers;
    if (super.canActivate(context) && isLoopback(host.replace(/:\d+$/, '')) && origin === `http://${host}`) return true;
    throw new ForbiddenException('the demonstration page and the console accept only direct requests from this machine');
  }
}
