import { ClientInstance } from 'rocketmq-core/client';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { type ApacheKind, apacheServers } from '../../../rocketmq-core/test/interop/clusters.js';
import { startJavaProxy } from '../../../rocketmq-core/test/kit/java-cluster.js';
import { Questions, questionSettings } from '../kit/questions.js';
import { RawClient } from '../kit/raw-client.js';

// This belongs to the release check, because the proxy gives a broker only 2 s for most requests.
it('Apache’s proxy 5.5.1 gives the answers that the questions name', async () => {
  const cluster = await (apacheServers[0] as ApacheKind).start({ conf: questionSettings });
  const grpcServerPort = await freeListenPort();
  const proxy = await startJavaProxy({ version: '5.5.1', nameServers: cluster.nameServers, conf: { grpcServerPort } });
  const remoting = new ClientInstance({ namesrvAddr: cluster.nameServers });
  const clients: RawClient[] = [];
  const newClient = () => clients[clients.push(new RawClient(`127.0.0.1:${grpcServerPort}`)) - 1] as RawClient;
  try {
    const answers = await new Questions(newClient).askAll(remoting.admin());
    expect(answers.map(({ question, given }) => [question, given])).toEqual(answers.map(({ question, apache }) => [question, apache]));
  } finally {
    await Promise.all([...clients.map((client) => client.close()), remoting.shutdown(0), proxy.kill(), cluster.stop()]);
  }
}, 480_000);
