// A scene that fails here too shows a fault of the client.
import { join } from 'node:path';
import { RemotingClient } from 'rocketmq-core/internal/remoting';
import { requestSigning } from 'rocketmq-core/internal/client';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { PollingInfo } from 'rocketmq-core/internal/protocol';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { startJavaBroker, startJavaProxy } from '../../../rocketmq-core/test/kit/java-cluster.js';
import { userProviders } from '../../../rocketmq-core/test/kit/java-secured-cluster.js';
import { root } from '../kit/bed.js';
import { playScenes } from './scenes.js';
import { brokerSettings, gatewaySettings, type StartServers } from './stage.js';

const version = '5.5.1';
/** Apache records the end of a transaction late. A check that comes before that delivers the message twice. */
const laterChecks = { transactionOpBatchInterval: 500, transactionTimeOut: 8000, transactionCheckInterval: 8000 };
/**
 * A proxy that refreshes a cache while the broker is down takes the entry for deleted. Without a user it forgets the settings of its clients, without
 * a topic it refuses sends, and without a group it allows no attempt, so that every message becomes a dead letter.
 */
const lastingCaches = Object.fromEntries(
  ['user', 'acl', 'topicConfig', 'subscriptionGroupConfig'].flatMap((cache) =>
    ['Refresh', 'Expired'].map((time) => [`${cache}Cache${time}Seconds`, 3600] as const),
  ),
);

const startServers: StartServers = async (nameServers, storeFolder) => {
  const [port, grpcServerPort] = [await freeListenPort(), await freeListenPort()];
  const conf = {
    ...brokerSettings,
    ...laterChecks,
    ...userProviders,
    authConfigPath: join(storeFolder, 'config'),
    mappedFileSizeCommitLog: 2 ** 24,
  };
  const start = () => startJavaBroker({ version, nameServers, storeFolder, port, conf });
  let broker = await start();
  const proxy = await startJavaProxy({
    version,
    nameServers,
    jvm: ['-Dtls.server.mode=permissive'],
    conf: {
      ...gatewaySettings,
      ...lastingCaches,
      grpcServerPort,
      authenticationEnabled: true,
      authorizationEnabled: true,
      authenticationMetadataProvider: 'org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider',
      authorizationMetadataProvider: 'org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider',
      enableAclRpcHookForClusterMode: true,
      innerClientAuthenticationCredentials: brokerSettings.innerClientAuthenticationCredentials,
    },
  });
  const remoting = new RemotingClient({ clock: new SystemClock(), logger: { log: () => undefined }, hooks: [requestSigning(() => root)] });
  return {
    brokerAddress: broker.address,
    grpcEndpoint: `127.0.0.1:${grpcServerPort}`,
    keepsFormerFilter: true,
    // Each has one POP waiting at the broker.
    async countSdkMembers(group) {
      const queues = { consumerGroup: group, topic: group, queueId: -1 };
      return (await remoting.invoke(broker.address, PollingInfo, queues, { timeoutMs: 10_000 })).header.pollingNum;
    },
    async restartBroker() {
      await broker.stop();
      broker = await start();
    },
    stop: () => Promise.all([remoting.close(0), proxy.kill(), broker.kill()]),
  };
};

describe('published clients at Apache’s broker and proxy', () => playScenes(startServers));
