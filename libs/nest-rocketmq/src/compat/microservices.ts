// The only file that loads @nestjs/microservices. The root of that package loads internals of @nestjs/core and fails beside an older core, although its
// peer range accepts one, and package managers install the newest release. These files need only long-standing parts of Nest, and have the same paths in Nest 10 to 12.
import 'reflect-metadata';
import './check-at-import.js';

export { ClientProxy } from '@nestjs/microservices/client/client-proxy.js';
export { BaseRpcContext } from '@nestjs/microservices/ctx-host/base-rpc.context.js';
export { Ctx } from '@nestjs/microservices/decorators/ctx.decorator.js';
export { EventPattern } from '@nestjs/microservices/decorators/event-pattern.decorator.js';
export { BaseRpcExceptionFilter } from '@nestjs/microservices/exceptions/base-rpc-exception-filter.js';
export { RpcException } from '@nestjs/microservices/exceptions/rpc-exception.js';
export { RpcExceptionsHandler } from '@nestjs/microservices/exceptions/rpc-exceptions-handler.js';
export { Server } from '@nestjs/microservices/server/server.js';
