export function consumerDefaults(client: typeof import('rocketmq-core/client')): object;
export function producerDefaults(clientOptions: object, producerOptions: object): object;
export function moduleDefaults(exported: object): Promise<object>;
