import { isRocketMQContext } from 'nest-rocketmq';

// Pass it to ObserveModule.forRoot.
export const rpc = {
  ignore: (_: unknown, context: unknown) => isRocketMQContext(context),
};
