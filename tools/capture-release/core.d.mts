/** The entry points of rocketmq-core: those of a release when it is captured, today's in the tests. */
export interface Core {
  readonly client: typeof import('rocketmq-core/client');
  readonly broker: typeof import('rocketmq-core/broker');
  readonly namesrv: typeof import('rocketmq-core/namesrv');
  readonly testing: typeof import('rocketmq-core/internal/testing');
}
