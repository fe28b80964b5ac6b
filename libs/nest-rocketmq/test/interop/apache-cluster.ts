import {
  startJavaBroker,
  startJavaNameServer,
  startJavaProxy,
  type JavaServerOptions,
} from '../../../rocketmq-core/test/kit/java-cluster.js';
import { NameServer } from 'rocketmq-core/namesrv';
import { type HostedCluster, hostedConf } from '../module/hosted.suite.js';
import type { FeatureCluster } from '../features/feature-world.js';

/** A name server and a broker of Apache 5.5.1. */
export async function startApache(options: Pick<JavaServerOptions, 'conf' | 'jvm'>): Promise<FeatureCluster> {
  const version = '5.5.1';
  const nameServer = await startJavaNameServer({ version });
  const broker = await startJavaBroker({ version, nameServers: nameServer.address, ...options });
  return {
    namesrvAddr: nameServer.address,
    async stop() {
      await Promise.all([nameServer.kill(), broker.kill()]);
    },
  };
}

/** Apache's proxy 5.5.1 in front of its broker, which creates no topics and groups by itself. Our name server starts faster than Apache's. */
export async function startApacheHosted(): Promise<HostedCluster> {
  const nameServer = new NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const servers = { version: '5.5.1', nameServers: nameServer.address };
  const creation = { autoCreateTopicEnable: false, autoCreateSubscriptionGroup: false };
  const broker = await startJavaBroker({ ...servers, conf: { ...creation, ...hostedConf, mappedFileSizeCommitLog: 16 * 1024 * 1024 } });
  // By default the proxy needs 20 s to notice a new topic, such as one of retries or dead letters.
  const proxy = await startJavaProxy({ ...servers, conf: { topicRouteServiceCacheRefreshSeconds: 1 } }).catch(async (error: unknown) => {
    await Promise.all([broker.kill(), nameServer.stop(0)]);
    throw error;
  });
  return {
    namesrvAddr: proxy.address,
    adminAddr: nameServer.address,
    async stop() {
      await Promise.all([proxy.kill(), broker.kill()]);
      await nameServer.stop(0);
    },
  };
}
