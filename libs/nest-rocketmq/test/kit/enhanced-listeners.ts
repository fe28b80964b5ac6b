import {
  Catch,
  HttpException,
  ParseIntPipe,
  ServiceUnavailableException,
  UseFilters,
  UseGuards,
  UseInterceptors,
  type CallHandler,
  type CanActivate,
  type ExceptionFilter,
  type ExecutionContext,
  type NestInterceptor,
  type PipeTransform,
} from '@nestjs/common';
import { Ctx, Payload, RpcException } from '@nestjs/microservices';
import { EMPTY, firstValueFrom, map, of, throwError, type Observable } from 'rxjs';
import type { ReceivedMessage } from 'rocketmq-core/client';
import {
  Ack,
  deliveryLogFields,
  isRocketMQContext,
  Message,
  MessageAttempt,
  MessageBody,
  MessageId,
  MessageKeys,
  MessageProperties,
  Messages,
  MessageSignal,
  MessageTag,
  MessageTopic,
  rawCodec,
  Reject,
  RejectException,
  Retry,
  RetryException,
  RocketMQContext,
  RocketMQListener,
} from '../../src/index.js';

/** The calls of the listeners, guards, interceptors, pipes and filters. */
export const seen: unknown[] = [];

export class Denied implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    seen.push(['guard', context.getType(), isRocketMQContext(context.switchToRpc().getContext())]);
    return false;
  }
}

class Around implements NestInterceptor {
  intercept(_: ExecutionContext, next: CallHandler): Observable<unknown> {
    seen.push('before');
    return next.handle();
  }
}

class Wrap implements NestInterceptor {
  intercept(_: ExecutionContext, next: CallHandler): Observable<unknown> {
    return next.handle().pipe(map((data: unknown) => ({ data })));
  }
}

class Unreachable implements NestInterceptor, CanActivate {
  intercept(): Observable<unknown> {
    return this.canActivate();
  }
  canActivate(): never {
    throw new URIError('the lock server does not answer');
  }
}

@Catch()
class TakeAll implements ExceptionFilter {
  catch(): Observable<never> {
    return throwError(() => ({ status: 'error', message: 'taken' }));
  }
}

class Postpone implements CanActivate {
  canActivate(): boolean {
    throw new RetryException('not yet', { delayMs: 30 });
  }
}

class Overloaded implements PipeTransform {
  transform(): unknown {
    throw new ServiceUnavailableException();
  }
}

class Silence implements NestInterceptor {
  intercept(): Observable<unknown> {
    return EMPTY;
  }
}

@Catch(RangeError)
class SwallowRangeErrors implements ExceptionFilter {
  catch(error: RangeError): Observable<never> {
    seen.push(['filter', error.message]);
    return EMPTY;
  }
}

@Catch(SyntaxError)
class PassOn implements ExceptionFilter {
  catch(error: SyntaxError): Observable<never> {
    return throwError(() => error);
  }
}

/** One method for each way in which a listener can end, and for each kind of enhancer. */
export class Listeners {
  @RocketMQListener({ topic: 'plain', group: 'g' })
  plain(@Payload() payload: unknown, @Ctx() context: RocketMQContext): void {
    seen.push(payload, context.getPattern(), context.getAttempt(), context.getMetadata(), context.getGroup());
  }

  @RocketMQListener({ topic: 'bare', group: 'g' })
  bare(payload: unknown): void {
    seen.push(payload);
  }

  @RocketMQListener({ topic: 'empty-error', group: 'g' })
  emptyError(): Promise<unknown> {
    return firstValueFrom(EMPTY);
  }

  @RocketMQListener({ topic: 'says', group: 'g' })
  says(@Payload() what: string): unknown {
    if (what === 'throw retry') throw new RetryException('later', { delayLevel: 4 });
    if (what === 'throw reject') throw new RejectException('never');
    return { ack: Ack, retry: Retry({ delayMs: 70 }), reject: Reject('no') }[what];
  }

  @RocketMQListener({ topic: 'says-mapped', group: 'g' })
  @UseInterceptors(Wrap)
  saysMapped(@Payload() what: string): unknown {
    return what === 'retry' ? Retry({ delayMs: 70 }) : undefined;
  }

  @UseInterceptors(Wrap)
  @RocketMQListener({ topic: 'mapped-above', group: 'g' })
  mappedAbove(@Payload() what: string): unknown {
    return what === 'retry' ? Retry({ delayMs: 70 }) : undefined;
  }

  @UseInterceptors(Unreachable)
  @RocketMQListener({ topic: 'interceptor-fails-above', group: 'g' })
  interceptorFailsAbove(): void {
    seen.push('must not run');
  }

  @RocketMQListener({ topic: 'interceptor-fails', group: 'g' })
  @UseInterceptors(Unreachable)
  interceptorFails(): void {
    seen.push('must not run');
  }

  @UseFilters(TakeAll)
  @UseGuards(Unreachable)
  @RocketMQListener({ topic: 'filtered-above', group: 'g' })
  filteredAbove(): void {
    seen.push('must not run');
  }

  @RocketMQListener({ topic: 'overloaded', group: 'g' })
  overloaded(@Payload(Overloaded) payload: unknown): void {
    seen.push(payload);
  }

  @RocketMQListener({ topic: 'postponed', group: 'g' })
  @UseGuards(Postpone)
  postponed(): void {
    seen.push('must not run');
  }

  @RocketMQListener({ topic: 'policy', group: 'g', retry: { retryOn: [TypeError], backoff: ({ attempt }) => attempt * 100 } })
  policy(): void {
    throw new TypeError('seen by the policy');
  }

  @RocketMQListener({ topic: 'correlated', group: 'g' })
  async correlated(): Promise<void> {
    await Promise.resolve();
    seen.push(deliveryLogFields());
  }

  @RocketMQListener({ topic: 'parts', group: 'g' })
  parts(@MessageTopic() topic: string, @MessageAttempt() attempt: number, @MessageId() id: string, @MessageBody() body: Buffer): void {
    seen.push(topic, attempt, id, body.toString());
  }

  @RocketMQListener({ topic: 'properties', group: 'g' })
  properties(
    @MessageProperties('traceparent') trace: string,
    @MessageProperties() all: object,
    @MessageKeys() keys: readonly string[],
  ): void {
    seen.push(trace, all, keys);
  }

  @RocketMQListener({ topic: 'others', group: 'g' })
  others(
    @MessageTag() tag: string | undefined,
    @Message() message: ReceivedMessage,
    @Messages() messages: readonly ReceivedMessage[],
    @MessageSignal() signal: AbortSignal,
  ): void {
    seen.push(tag, message.queueOffset, messages.length, signal.aborted);
  }

  @RocketMQListener({ topic: 'params', group: 'g' })
  params(@Ctx() context: RocketMQContext, @Payload('id', ParseIntPipe) id: number): void {
    seen.push(id, context.getMessage().topic);
  }

  @RocketMQListener({ topic: 'raw', group: 'g', codec: rawCodec })
  raw(@Payload() body: Buffer): void {
    seen.push(Buffer.isBuffer(body));
  }

  @RocketMQListener({ topic: 'stream', group: 'g' })
  stream(): Observable<string> {
    return of('a', 'b');
  }

  @RocketMQListener({ topic: 'fails', group: 'g' })
  fails(): void {
    throw new TypeError('the cause');
  }

  @RocketMQListener({ topic: 'fails-http', group: 'g' })
  failsHttp(): Promise<void> {
    return Promise.reject(new HttpException('teapot', 418));
  }

  @RocketMQListener({ topic: 'fails-stream', group: 'g' })
  failsStream(): Observable<never> {
    return throwError(() => new RpcException('from a stream'));
  }

  @RocketMQListener({ topic: 'guarded', group: 'g' })
  @UseGuards(Denied)
  guarded(): void {
    seen.push('must not run');
  }

  @RocketMQListener({ topic: 'around', group: 'g' })
  @UseInterceptors(Around)
  around(): void {
    seen.push('handler');
  }

  @RocketMQListener({ topic: 'silent', group: 'g' })
  @UseInterceptors(Silence)
  silent(): void {
    seen.push('must not run');
  }

  @RocketMQListener({ topic: 'filtered', group: 'g' })
  @UseFilters(SwallowRangeErrors)
  filtered(): void {
    throw new RangeError('swallowed');
  }

  @RocketMQListener({ topic: 'passed-on', group: 'g' })
  @UseFilters(PassOn)
  passedOn(): void {
    throw new SyntaxError('passed on');
  }
}
