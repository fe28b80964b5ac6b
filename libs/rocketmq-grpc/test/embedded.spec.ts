import { Logger } from '@nestjs/common';
import { EmbeddedRocketMQ, type EmbeddedRocketMQOptions } from 'nest-rocketmq/embedded';
import { temporaryFolder } from '../../rocketmq-core/testing/temporary-folder.js';
import { smallStore } from './kit/bed.js';
import { bodiesOf, RawClient } from './kit/raw-client.js';

async function withEmbedded(options: EmbeddedRocketMQOptions, use: (embedded: EmbeddedRocketMQ) => unknown): Promise<void> {
  const home = temporaryFolder('embedded');
  let embedded: EmbeddedRocketMQ | undefined;
  try {
    await use(
      (embedded = await EmbeddedRocketMQ.start({ dataDir: home.folder, namesrvPort: 0, brokerPort: 0, broker: smallStore, ...options })),
    );
  } finally {
    await embedded?.onApplicationShutdown();
    home.remove();
  }
}

describe('the option grpc of the embedded broker', () => {
  beforeAll(() => void Logger.overrideLogger(false));

  it('is off by default', () => withEmbedded({}, ({ grpcEndpoint }) => expect(grpcEndpoint).toBeUndefined()));

  it('gives a replica set one endpoint, whose calls outlast a fail-over', () =>
    withEmbedded({ replicas: 3, grpc: { grpcServerPort: 0 } }, async (embedded) => {
      const client = new RawClient(embedded.grpcEndpoint ?? '');
      await client.send('t', 'before');
      await embedded.stopMaster();
      const [sent, received] = await Promise.all([client.send('t', 'after'), client.take(2, 'g', 't')]);
      expect([sent.code, bodiesOf(received).sort()]).toEqual(['OK', ['after', 'before']]);
    }));
});
