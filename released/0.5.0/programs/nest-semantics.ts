// A Nest microservice that has changed only its transport, and a broker with a gRPC gateway for it.
import { Controller, Module } from '@nestjs/common';
import { MessagePattern } from '@nestjs/microservices';
import { patternTopic, RocketMQClient, RocketMQHandlersModule, RocketMQServer } from 'nest-rocketmq';
import type { Broker } from 'rocketmq-core/broker';
import type { Logger } from 'rocketmq-core/service';
import { openGateway } from 'rocketmq-server/monitoring';
import { lastValueFrom, of, toArray, type Observable } from 'rxjs';

const options = { namesrvAddr: '127.0.0.1:9876', nestSemantics: true };
const strategy = RocketMQServer.standalone({ ...options, defaultGroup: 'users', ensureTopics: 'create' });

export const topics: string[] = [patternTopic({ cmd: 'find' }), patternTopic('user.created'), patternTopic(7)];

@Controller()
class Users {
  @MessagePattern({ cmd: 'find' })
  find(): Observable<string> {
    return of('Ada', 'Grace');
  }
}

@Module({ imports: [RocketMQHandlersModule.forRoot({ strategy })], controllers: [Users] })
export class UsersModule {}

export const findAll = (): Promise<string[]> =>
  lastValueFrom(new RocketMQClient(options).send<string>({ cmd: 'find' }, {}).pipe(toArray()));

export async function serveGrpc(broker: Broker, logger: Logger): Promise<void> {
  const gateway = await openGateway({ broker, config: { grpcServerPort: 8081 } }, logger);
  await gateway?.stop(1000);
}
